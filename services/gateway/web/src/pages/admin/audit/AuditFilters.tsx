import { useQuery } from '@tanstack/react-query';
import type { FocusEvent, FormEvent, ReactNode } from 'react';

import { peopleQuery } from '../../../api/admin/access';
import { useNow } from '../../../app/now';
import { dateOf, dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Choice } from '../../../parts/Choice';
import { DateRange } from '../../../parts/DateRange';
import { ACTIONS } from './auditText';

export interface AuditSearch {
  from?: string | undefined;
  to?: string | undefined;
  action?: string | undefined;
  actor?: string | undefined;
  client?: string | undefined;
  subject?: string | undefined;
}

const NOTHING: Record<keyof AuditSearch, undefined> = {
  from: undefined,
  to: undefined,
  action: undefined,
  actor: undefined,
  client: undefined,
  subject: undefined,
};

/** What the list is narrowed to. A typed value counts when its field is left, or on Enter. */
export function AuditFilters(props: { search: AuditSearch; change: (next: AuditSearch) => void }): ReactNode {
  const { search, change } = props;
  const t = useText();
  const { zone } = useFormats();
  const people = useQuery(peopleQuery).data;
  const today = dayOf(useNow(60_000), zone);
  const [from, to] = [dateOf(search.from), dateOf(search.to)];
  const apply = (form: HTMLFormElement) => {
    const fields = new FormData(form);
    const text = (name: string) => String(fields.get(name) ?? '').trim() || undefined;
    const next = { actor: text('actor'), subject: text('subject') };
    if (next.actor !== search.actor || next.subject !== search.subject) change(next);
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    apply(event.currentTarget);
  };
  const leave = ({ currentTarget: { form } }: FocusEvent<HTMLInputElement>) => form && apply(form);
  const actions = Object.entries(ACTIONS).map(([id, name]) => ({ id, name: t(name) }));
  return (
    <form className="controls" role="search" onSubmit={submit}>
      <DateRange
        from={from ?? to}
        to={to ?? (from && today)}
        max={today}
        onChange={(first, last) => change({ from: first.toString(), to: last.toString() })}
      />
      <Choice title={t('audit.what')} of={actions} value={search.action} pick={(action) => change({ action })} />
      <label>
        {t('audit.who')}
        <input
          key={search.actor}
          name="actor"
          type="search"
          size={18}
          list="audit-actors"
          defaultValue={search.actor}
          onBlur={leave}
        />
      </label>
      {/* The list shows names, and the filter takes a login. */}
      <datalist id="audit-actors">
        {people?.map((it) => (
          <option key={it.login} value={it.login}>
            {it.name}
          </option>
        ))}
      </datalist>
      <label>
        {t('audit.subject')}
        <input
          key={search.subject}
          name="subject"
          type="search"
          size={18}
          defaultValue={search.subject}
          onBlur={leave}
        />
      </label>
      {/* Enter sends a form of several fields only when it has a button for it. */}
      <button type="submit" className="unseen" tabIndex={-1}>
        {t('calls.apply')}
      </button>
      {Object.values(search).some(Boolean) && (
        <button type="button" onClick={() => change(NOTHING)}>
          {t('calls.all')}
        </button>
      )}
    </form>
  );
}
