import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FormEvent, ReactNode } from 'react';

import { exportsQuery, makeExport } from '../../../api/reports/exports';
import { useNow } from '../../../app/now';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DateRange } from '../../../parts/DateRange';
import { Failed } from '../../../parts/Why';
import { FORMATS, KINDS, wordOf } from '../../../report/exportText';
import { periodOf } from '../reports/period';

interface Search {
  from?: string | undefined;
  to?: string | undefined;
}

/** What to put into a file, of which days. */
export function NewExport(props: { company: string; search: Search; change: (next: Search) => void }): ReactNode {
  const { company, search, change } = props;
  const t = useText();
  const { zone } = useFormats();
  const now = useNow(60_000);
  const { from, to } = periodOf(search, zone, now);
  const queries = useQueryClient();
  const making = useMutation({
    mutationFn: (fields: FormData) => {
      const [what, format] = [String(fields.get('what')), String(fields.get('format'))];
      return makeExport(company, { what, format, period: `${from}..${to}`, timeZone: zone });
    },
    onSettled: () => queries.invalidateQueries(exportsQuery(company)),
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    making.mutate(new FormData(event.currentTarget));
  };
  return (
    <form className="controls" onSubmit={submit}>
      <Words name="what" title={t('exports.what')} of={KINDS} />
      <DateRange
        from={from}
        to={to}
        max={dayOf(now, zone)}
        onChange={(first, last) => change({ from: first.toString(), to: last.toString() })}
      />
      <Words name="format" title={t('exports.format')} of={FORMATS} />
      <button type="submit" className="main" disabled={making.isPending}>
        {t('exports.make')}
      </button>
      <Failed of={making} />
    </form>
  );
}

export function Words(props: {
  name: string;
  title: string;
  of: readonly string[];
  pick?: (word: string) => void;
}): ReactNode {
  const t = useText();
  return (
    <label>
      {props.title}
      <select name={props.name} onChange={(event) => props.pick?.(event.target.value)}>
        {props.of.map((it) => (
          <option key={it} value={it}>
            {wordOf(t, it)}
          </option>
        ))}
      </select>
    </label>
  );
}
