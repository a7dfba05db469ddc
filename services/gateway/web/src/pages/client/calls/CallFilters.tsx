import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState, type ComponentProps, type FocusEvent, type FormEvent, type ReactNode } from 'react';

import { namesQuery, useNamed, useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { useSession } from '../../../app/session';
import { dateOf, dayOf } from '../../../format/time';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { Choice, type Named } from '../../../parts/Choice';
import { DateRange } from '../../../parts/DateRange';
import { boundsOf, daysOf, FIGURES, OUTCOMES, PERIODS, type CallSearch } from '../../../report/contacts/calls';
import { CHANNELS, ORIGINS } from '../../../report/contacts/contactWords';

interface Props {
  /** Empty for all clients. */
  company: string;
  search: CallSearch;
  change: (next: CallSearch) => void;
}

const NOTHING: Record<keyof CallSearch, undefined> = {
  from: undefined,
  to: undefined,
  period: undefined,
  without: undefined,
  queue: undefined,
  agent: undefined,
  outcome: undefined,
  channel: undefined,
  origin: undefined,
  result: undefined,
  figure: undefined,
  term: undefined,
  caller: undefined,
  longer: undefined,
  within: undefined,
};

/** No wrap-up code is blank. */
const NO_RESULT = ' ';

/** What the list is narrowed to. A typed value counts when its field is left, or on Enter. */
export function CallFilters({ company, search, change }: Props): ReactNode {
  const t = useText();
  const { callersMasked, scope } = useSession();
  const codes = useQuery({ ...namesQuery(company), enabled: company !== '' }).data?.wrapUpCodes ?? [];
  const results = company ? codes.map((it) => ({ id: it.code, name: it.meaning || it.code })) : [];
  const periods: Named[] = PERIODS.map((id) => ({ id, name: t(`reports.${id}`) }));
  const dated = Boolean(search.from || search.to);
  // No filter that applies is out of sight, and no field goes away under the user's hand.
  const [unfolded, setUnfolded] = useState(false);
  if (!unfolded && (dated || search.outcome || search.origin || search.caller || search.longer || search.within))
    setUnfolded(true);
  const choices = (words: Record<string, MessageId>) =>
    Object.entries(words).map(([id, word]) => ({ id, name: t(word) }));
  const figure = FIGURES.find((it) => it === search.figure);
  const counted = [search.term, figure ? t(`figure.${figure}`) : search.figure].filter(Boolean).join(': ');
  const outcomes = OUTCOMES.map((id) => ({ id, name: t(`calls.${id}`) }));
  const apply = (form: HTMLFormElement) => {
    const fields = new FormData(form);
    const text = (field: string) => String(fields.get(field) ?? '').trim() || undefined;
    const next = { caller: text('caller'), longer: text('longer'), within: text('within') };
    if (next.caller !== search.caller || next.longer !== search.longer || next.within !== search.within) change(next);
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    apply(event.currentTarget);
  };
  const leave = ({ currentTarget: { form } }: FocusEvent<HTMLInputElement>) => form && apply(form);
  const input = (name: 'caller' | 'longer' | 'within', kind: ComponentProps<'input'>) => (
    <label>
      {t(`calls.${name}`)}
      <input key={search[name]} name={name} onBlur={leave} defaultValue={search[name]} {...kind} />
    </label>
  );
  const filtered = Object.keys(NOTHING).some((field) => search[field as keyof CallSearch]);
  return (
    <form className="controls" role="search" onSubmit={submit}>
      <Choice
        title={t('column.arrived')}
        of={dated ? [...periods, { id: 'days', name: t('contacts.chosenDays') }] : periods}
        value={dated ? 'days' : search.period}
        pick={(period) => change({ period, from: undefined, to: undefined })}
      />
      <Choice
        title={t('column.channel')}
        of={choices(CHANNELS)}
        value={search.channel}
        pick={(channel) => change({ channel })}
      />
      {(company || scope === 'operator') && <QueueAndAgent company={company} search={search} change={change} />}
      <Choice
        title={t('column.result')}
        of={[...results, { id: NO_RESULT, name: t('contacts.noResult') }]}
        value={search.without ? NO_RESULT : search.result}
        pick={(id) =>
          change(id === NO_RESULT ? { result: undefined, without: 'result' } : { result: id, without: undefined })
        }
      />
      {counted && (
        <button type="button" onClick={() => change({ figure: undefined, term: undefined })}>
          {counted} ×
        </button>
      )}
      {unfolded ? (
        <>
          <Period search={search} change={change} />
          <Choice
            title={t('column.outcome')}
            of={outcomes}
            value={search.outcome}
            pick={(outcome) => change({ outcome })}
          />
          <Choice
            title={t('column.origin')}
            of={choices(ORIGINS)}
            value={search.origin}
            pick={(origin) => change({ origin })}
          />
          {!callersMasked && input('caller', { type: 'search', inputMode: 'tel', size: 12 })}
          {input('longer', { inputMode: 'decimal', size: 5 })}
          {input('within', { inputMode: 'decimal', size: 5 })}
        </>
      ) : (
        <button type="button" onClick={() => setUnfolded(true)}>
          {t('contacts.moreFilters')}
        </button>
      )}
      {/* Enter sends a form of several fields only when it has a button for it. */}
      <button type="submit" className="unseen" tabIndex={-1}>
        {t('calls.apply')}
      </button>
      {filtered && (
        <button type="button" onClick={() => change(NOTHING)}>
          {t('calls.all')}
        </button>
      )}
    </form>
  );
}

/** Among all clients, a queue also chooses its client. */
function QueueAndAgent({ company, search, change }: Props): ReactNode {
  const t = useText();
  const navigate = useNavigate({ from: '/$company/calls' });
  const name = useNames(company);
  // An address may name a queue or an agent that the server no longer lists.
  const including = (all: Named[], id = '') =>
    !id || all.some((it) => it.id === id) ? all : [{ id, name: name(id) }, ...all];
  const queues = useNamed(company, 'que');
  const labelled = company ? queues : queues.map((it) => ({ id: it.id, name: `${it.name} · ${name(it.companyId)}` }));
  const agents = including(useNamed(company, 'agt'), search.agent);
  const pickQueue = (queue: string | undefined) => {
    const owner = !company && queues.find((it) => it.id === queue)?.companyId;
    if (owner) void navigate({ params: { company: owner }, search: (old) => ({ ...old, queue }) });
    else change({ queue });
  };
  return (
    <>
      <Choice title={t('column.queue')} of={including(labelled, search.queue)} value={search.queue} pick={pickQueue} />
      <Choice title={t('column.agent')} of={agents} value={search.agent} pick={(agent) => change({ agent })} />
    </>
  );
}

/** Days are picked; the stretch of a figure, as 10:15 to 10:30, is named. */
export function Period({ search, change }: Omit<Props, 'company'>): ReactNode {
  const { zone, dayTime } = useFormats();
  const now = useNow(60_000);
  const days = daysOf(search, zone, now);
  const [from, to] = [dateOf(days.from), dateOf(days.to)];
  const { fromMs, toMs } = boundsOf(search, zone);
  if ((fromMs !== null && !from) || (toMs !== null && !to)) {
    return (
      <button type="button" onClick={() => change({ from: undefined, to: undefined })}>
        {[fromMs, toMs].map((ms) => (ms === null ? '…' : dayTime(ms))).join(' – ')} ×
      </button>
    );
  }
  const today = dayOf(now, zone);
  return (
    <DateRange
      from={from ?? to}
      to={to ?? (from && today)}
      max={today}
      onChange={(first, last) => change({ from: first.toString(), to: last.toString(), period: undefined })}
    />
  );
}
