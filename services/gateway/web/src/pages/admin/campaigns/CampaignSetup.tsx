import '../../client/reports/reports.css';

import type { ReactNode } from 'react';

import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partsOf, slug, textOf, titleOf, unused, type Fields } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import {
  CountField,
  LongText,
  Options,
  PercentField,
  ReferenceField,
  SelectField,
  SpanField,
  TextField,
  useChoices,
  WordField,
  ZoneField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { WeekField } from '../fields/Hours';
import { Form, Part, usePlace } from '../fields/scope';
import { useAddress } from '../lists/address';
import { Editable } from '../lists/ItemParts';
import { PromptField } from '../prompts/PromptField';

/** Each outcome with its usual wait. */
const RETRIES = {
  busy: '15m',
  unanswered: '3h',
  machine: '1d',
  declined: '1d',
  abandoned: '1d',
  connected: '1d',
  failed: '5m',
};

/** The definitions of a client's campaigns. */
export function CampaignSetup(): ReactNode {
  const t = useText();
  const [{ client }, go] = useAddress();
  const clients = useSetup().items('company');
  const chosen = clients.find((it) => (client ? it.key === client : it.value.campaigns)) ?? clients[0];
  useTitle(t('nav.campaigns'));
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.campaigns')}</h1>
        <ReviewButton />
      </div>
      {chosen && (
        <>
          <div className="controls">
            <label>
              {t('column.client')}
              <select value={chosen.key} onChange={({ target }) => go({ client: target.value, id: '' })}>
                <Options of={clients.map((it) => [it.key, titleOf(it)])} />
              </select>
            </label>
          </div>
          <Form key={chosen.key} item={chosen}>
            <Editable of={chosen}>
              <Campaigns />
            </Editable>
          </Form>
        </>
      )}
    </main>
  );
}

function Campaigns(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const all = useSetup()
    .items('company')
    .flatMap((it) => partsOf(it.value.campaigns));
  const id = unused(`cpg_${slug(titleOf(item)) || 'campaign'}`, (key) => all.some((it) => it.id === key));
  const blank = { id, queue: useChoices('queue')[0]?.key, purpose: 'sales', caller_id: useChoices('number')[0]?.key };
  return (
    <Rows k="campaigns" note={t('campaign.setup.note')} add={t('campaign.setup.add')} blank={blank}>
      {(campaign) => <Campaign of={campaign} />}
    </Rows>
  );
}

function Campaign({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const codes = partsOf(usePlace().item.value.wrap_up_codes).map((it): Option => [
    textOf(it.code),
    textOf(it.meaning ?? it.code),
  ]);
  const trunks = partsOf(useSetup().items('operator')[0]?.value.trunks).map((it): Option => [
    textOf(it.id),
    textOf(it.id),
  ]);
  const agentless = of.mode === 'agentless';
  return (
    <>
      <TextField k="name" />
      <ReferenceField k="queue" to="queue" />
      <WordField k="purpose" of="sales survey notice debt" required />
      <WordField k="mode" of="progressive preview predictive agentless" />
      <TextField k="caller_id" type="tel" />
      <CountField k="attempts" fallback={6} />
      {(agentless || of.flow) && <ReferenceField k="flow" to="flow" none="–" />}
      {(agentless || of.inbox) && <ReferenceField k="inbox" to="inbox" none="–" />}
      {(of.inbox || of.subject) && <TextField k="subject" wide />}
      {(of.inbox || of.text) && <LongText k="text" rows={4} hint={t('campaign.setup.variables')} />}
      {!of.inbox && <PercentField k="abandoned_max" fallback={2} />}
      {!agentless && (
        <>
          <PromptField k="abandon_prompt" />
          <ChipsField k="successes" options={codes} />
          <ChipsField k="closes_on" options={codes} empty={t('campaign.setup.anyResult')} />
        </>
      )}
      <More keys="id hours time_zone retry trunk ring refusals do_not_call_on opt_out_key opt_out_prompt keep_free lines per_second waiting_max">
        <TextField k="id" required />
        <ZoneField k="time_zone" />
        <WeekField k="hours" />
        <SelectField k="trunk" options={[['', '–'], ...trunks]} />
        <SpanField k="ring" fallback={25} />
        <TextField k="opt_out_key" inputMode="numeric" />
        <PromptField k="opt_out_prompt" />
        <ChipsField k="refusals" options={codes} />
        <ChipsField k="do_not_call_on" options={codes} />
        <CountField k="lines" fallback={60} />
        <CountField k="per_second" fallback={10} />
        {agentless ? <CountField k="waiting_max" fallback={5} /> : <CountField k="keep_free" fallback={0} />}
        <Part at="retry">
          {Object.entries(RETRIES).map(([outcome, usual]) => (
            <TextField key={outcome} k={outcome} label={t('campaign.setup.retry', { outcome })} placeholder={usual} />
          ))}
        </Part>
      </More>
    </>
  );
}
