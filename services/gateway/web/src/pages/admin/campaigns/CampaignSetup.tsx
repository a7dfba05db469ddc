import { useState, type ReactNode } from 'react';

import { useClient } from '../../../app/client';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partsOf, slug, textOf, titleOf, unused, type Fields } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import {
  Problems,
  ReferenceField,
  TextField,
  useChoices,
  useTargetQueues,
  WordField,
  ZoneField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, OwnProblems } from '../fields/Groups';
import { Form, Part, useBound, usePlace } from '../fields/scope';
import { TrunkField } from '../fields/Trunk';
import { useAddress } from '../lists/address';
import { Editable } from '../lists/ItemParts';
import { PromptField } from '../prompts/PromptField';
import { CampaignFields } from './CampaignFields';

/** The definitions of a client's campaigns, one at a time. */
export function CampaignSetup(): ReactNode {
  const t = useText();
  const chosen = useSetup().item('company', useClient());
  useTitle(t('nav.campaigns'));
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.campaigns')}</h1>
        <ReviewButton />
      </div>
      {chosen && (
        <Form key={chosen.key} item={chosen}>
          <Editable of={chosen}>
            <Campaigns />
          </Editable>
        </Form>
      )}
    </main>
  );
}

function Campaigns(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const { items, problems } = useSetup();
  const [address, go] = useAddress();
  const bound = useBound('campaigns');
  const own = partsOf(bound.value);
  // The position keeps a campaign open while its id is edited.
  const [position, setPosition] = useState(0);
  const named = own[position]?.id === address.id ? position : own.findIndex((it) => it.id === address.id);
  if (named >= 0 && named !== position) setPosition(named);
  const index = Math.min(position, own.length - 1);
  const open = (next: Fields[], at: number) => {
    if (next !== own) bound.set(next.length > 0 ? next : undefined);
    setPosition(at);
    go({ id: textOf(next[at]?.id) });
  };
  const all = items('company').flatMap((it) => partsOf(it.value.campaigns));
  const id = unused(`cpg_${slug(titleOf(item)) || 'campaign'}`, (key) => all.some((it) => it.id === key));
  const blank = { id, queue: useTargetQueues()[0]?.key, purpose: 'sales', caller_id: useChoices('number')[0]?.key };
  return (
    <div className="campaign-form foot">
      <div className="acts">
        {own.map((it, at) => (
          // oxlint-disable-next-line react/no-array-index-key -- ids can be edited
          <button key={at} type="button" aria-pressed={at === index} onClick={() => open(own, at)}>
            {textOf(it.name) || textOf(it.id) || '–'}{' '}
            {problems(item).some(({ field }) => field.startsWith(`campaigns[${at}]`)) && (
              <span className="pending faulty">{t('setup.tag.faulty')}</span>
            )}
          </button>
        ))}
        <button type="button" className="link" onClick={() => open([...own, blank], own.length)}>
          {t('campaign.setup.add')}
        </button>
      </div>
      <p className="said small quiet">{t('campaign.setup.note')}</p>
      <Problems of={bound.own} />
      {own[index] && (
        <Part key={index} at={['campaigns', index]}>
          <OwnProblems />
          <Campaign of={own[index]} />
          <button type="button" className="foot" onClick={() => open(own.toSpliced(index, 1), 0)}>
            {t('campaign.setup.remove')}
          </button>
        </Part>
      )}
    </div>
  );
}

function Campaign({ of }: { of: Fields }): ReactNode {
  const codes = partsOf(usePlace().item.value.wrap_up_codes).map((it): Option => [
    textOf(it.code),
    textOf(it.meaning ?? it.code),
  ]);
  const agentless = of.mode === 'agentless';
  return (
    <>
      <CampaignFields codes={codes}>
        <ReferenceField k="queue" to="queue" />
        <WordField k="purpose" of="sales survey notice debt" required />
        {(agentless || of.flow) && <ReferenceField k="flow" to="flow" none="–" />}
        {(agentless || of.inbox) && <ReferenceField k="inbox" to="inbox" none="–" />}
        {!agentless && <PromptField k="abandon_prompt" />}
        {(!of.inbox || of.machine_prompt) && <PromptField k="machine_prompt" />}
        {(!of.inbox || of.machine_detection) && <WordField k="machine_detection" of="enabled disabled" />}
      </CampaignFields>
      <More keys="id time_zone trunk refusals opt_out_key opt_out_prompt">
        <TextField k="id" required />
        <ZoneField k="time_zone" />
        <TrunkField none="–" />
        <TextField k="opt_out_key" inputMode="numeric" />
        <PromptField k="opt_out_prompt" />
        <ChipsField k="refusals" options={codes} />
      </More>
    </>
  );
}
