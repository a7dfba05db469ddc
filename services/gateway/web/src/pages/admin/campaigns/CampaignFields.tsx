import { Fragment, type ReactNode } from 'react';

import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { partOf, textOf } from '../changes/edits';
import {
  CountField,
  LongText,
  PercentField,
  SelectField,
  SpanField,
  TextField,
  TextsField,
  WordField,
  type Option,
} from '../fields/Fields';
import { ChipsField, OwnProblems, Rows } from '../fields/Groups';
import { WeekField } from '../fields/Hours';
import { Part, useBound } from '../fields/scope';
import { readWait, showWait } from '../fields/spans';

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

/** The keys that have no effect in each kind of campaign. */
const UNUSED_KEYS = {
  message: 'caller_id caller_id_pool ring abandoned_max keep_free waiting_max successes closes_on do_not_call_on',
  agentless: 'subject text keep_free successes closes_on',
  preview: 'subject text waiting_max abandoned_max keep_free',
  pooled: 'subject text waiting_max',
};

interface Props {
  /** The keys that may be changed; all without it. */
  keys?: string[];
  /** The caller ids to choose from; without it they are typed. */
  numbers?: string[];
  /** The client's wrap-up codes; empty if it allows any. */
  codes: Option[];
  /** Further fields of the first group. */
  children?: ReactNode;
}

/** The fields that a campaign's page Settings and the set-up share. */
export function CampaignFields({ keys, numbers, codes, children }: Props): ReactNode {
  const t = useText();
  const campaign = useBound();
  const [value, saved] = [partOf(campaign.value), partOf(campaign.saved)];
  const kind = value.inbox ? 'message' : value.mode === 'agentless' || value.mode === 'preview' ? value.mode : 'pooled';
  // An unused key with a value stays, so that it can be cleared.
  const applies = (key: string) => !UNUSED_KEYS[kind].split(' ').includes(key) || key in value || key in saved;
  const number = (k: string) =>
    numbers ? <SelectField k={k} options={numbers.map((it) => [it, phone(it)])} /> : <TextField k={k} type="tel" />;
  const results = (k: string, empty?: string) =>
    codes.length > 0 ? (
      <ChipsField k={k} options={codes} empty={empty} />
    ) : (
      <TextsField k={k} placeholder={empty} wide />
    );
  const groups = {
    general: {
      name: <TextField k="name" />,
      mode: <WordField k="mode" of="progressive preview predictive agentless" />,
      children,
      subject: <TextField k="subject" wide />,
      text: <LongText k="text" rows={4} hint={t('campaign.setup.variables')} />,
    },
    pacing: {
      lines: <CountField k="lines" fallback={60} />,
      per_second: <CountField k="per_second" fallback={10} />,
      abandoned_max: <PercentField k="abandoned_max" fallback={2} />,
      keep_free: <CountField k="keep_free" fallback={0} />,
      waiting_max: <CountField k="waiting_max" fallback={5} />,
      hours: <WeekField k="hours" />,
    },
    calls: {
      caller_id: number('caller_id'),
      ring: <SpanField k="ring" fallback={25} />,
      caller_id_pool: (
        <Rows
          k="caller_id_pool"
          note={t('campaign.setup.poolNote')}
          add={t('campaign.setup.addCallerId')}
          blank={{ number: numbers?.[0] ?? '' }}
        >
          {() => (
            <>
              {number('number')}
              <TextsField k="prefixes" placeholder="+4989, +49811" />
            </>
          )}
        </Rows>
      ),
    },
    retries: {
      attempts: <CountField k="attempts" fallback={6} />,
      retry: (
        <Part at="retry">
          {Object.entries(kind === 'message' ? { failed: RETRIES.failed } : RETRIES).map(([outcome, usual]) => (
            <RetryField key={outcome} outcome={outcome} usual={usual} />
          ))}
          <p className="whole small quiet">{t('campaign.setup.retryNote')}</p>
          <OwnProblems />
        </Part>
      ),
    },
    results: {
      successes: results('successes'),
      closes_on: results('closes_on', t('campaign.setup.anyResult')),
      do_not_call_on: results('do_not_call_on'),
    },
  };
  return Object.entries(groups).map(([group, fields]) => {
    const shown = Object.entries(fields).filter(([key]) => applies(key) && (keys?.includes(key) ?? true));
    if (shown.length === 0) return null;
    return (
      <section key={group} className="block">
        <h2>{t('campaign.setup.group', { group })}</h2>
        <div className="pair">
          {shown.map(([key, field]) => (
            <Fragment key={key}>{field}</Fragment>
          ))}
        </div>
      </section>
    );
  });
}

function RetryField({ outcome, usual }: { outcome: string; usual: string }): ReactNode {
  const t = useText();
  const words = t('campaign.setup.waitWords').split(' ');
  return (
    <TextField
      k={outcome}
      label={t('campaign.setup.retry', { outcome })}
      placeholder={showWait(usual, words)}
      show={(it) => showWait(textOf(it), words)}
      read={(it) => readWait(it, words)}
    />
  );
}
