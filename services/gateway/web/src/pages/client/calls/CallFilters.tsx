import { useQuery } from '@tanstack/react-query';
import type { FocusEvent, FormEvent, ReactNode } from 'react';

import { namesQuery, useNamed, useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { useSession } from '../../../app/session';
import { dateOf, dayOf } from '../../../format/time';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { Choice, type Named } from '../../../parts/Choice';
import { DateRange } from '../../../parts/DateRange';
import { boundsOf, FIGURES, OUTCOMES, type CallSearch } from '../../../report/contacts/calls';
import { CHANNELS, ORIGINS } from '../../../report/contacts/contactWords';

interface Props {
  company: string;
  search: CallSearch;
  change: (next: CallSearch) => void;
}

const NOTHING: Record<keyof CallSearch, undefined> = {
  from: undefined,
  to: undefined,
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

/** What the list is narrowed to. A typed value counts when its field is left, or on Enter. */
export function CallFilters({ company, search, change }: Props): ReactNode {
  const t = useText();
  const { callersMasked } = useSession();
  const name = useNames(company);
  // An address may name a queue or an agent that the server no longer lists.
  const including = (all: Named[], id = '') =>
    !id || all.some((it) => it.id === id) ? all : [{ id, name: name(id) }, ...all];
  const queues = including(useNamed(company, 'que'), search.queue);
  const agents = including(useNamed(company, 'agt'), search.agent);
  const codes = useQuery(namesQuery(company)).data?.wrapUpCodes ?? [];
  const results = codes.map((it) => ({ id: it.code, name: it.meaning || it.code }));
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
  const filtered = Object.keys(NOTHING).some((field) => search[field as keyof CallSearch]);
  return (
    <form className="controls" role="search" onSubmit={submit}>
      <Period search={search} change={change} />
      {counted && (
        <button type="button" onClick={() => change({ figure: undefined, term: undefined })}>
          {counted} ×
        </button>
      )}
      <Choice title={t('column.queue')} of={queues} value={search.queue} pick={(queue) => change({ queue })} />
      <Choice title={t('column.agent')} of={agents} value={search.agent} pick={(agent) => change({ agent })} />
      <Choice
        title={t('column.outcome')}
        of={outcomes}
        value={search.outcome}
        pick={(outcome) => change({ outcome })}
      />
      <Choice
        title={t('column.channel')}
        of={choices(CHANNELS)}
        value={search.channel}
        pick={(channel) => change({ channel })}
      />
      <Choice
        title={t('column.origin')}
        of={choices(ORIGINS)}
        value={search.origin}
        pick={(origin) => change({ origin })}
      />
      <Choice title={t('column.result')} of={results} value={search.result} pick={(result) => change({ result })} />
      {!callersMasked && (
        <label>
          {t('calls.caller')}
          <input
            onBlur={leave}
            key={search.caller}
            name="caller"
            type="search"
            inputMode="tel"
            size={12}
            defaultValue={search.caller}
          />
        </label>
      )}
      <label>
        {t('calls.longer')}
        <input
          key={search.longer}
          name="longer"
          onBlur={leave}
          inputMode="decimal"
          size={5}
          defaultValue={search.longer}
        />
      </label>
      <label>
        {t('calls.within')}
        <input
          key={search.within}
          name="within"
          onBlur={leave}
          inputMode="decimal"
          size={5}
          defaultValue={search.within}
        />
      </label>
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

/** Days are picked; the stretch of a figure, as 10:15 to 10:30, is named. */
export function Period({ search, change }: Omit<Props, 'company'>): ReactNode {
  const { zone, dayTime } = useFormats();
  const now = useNow(60_000);
  const [from, to] = [dateOf(search.from), dateOf(search.to)];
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
      onChange={(first, last) => change({ from: first.toString(), to: last.toString() })}
    />
  );
}
