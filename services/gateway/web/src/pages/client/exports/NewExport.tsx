import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FormEvent, ReactNode } from 'react';

import { exportsQuery, makeExport } from '../../../api/reports/exports';
import { useNow } from '../../../app/now';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DateRange } from '../../../parts/DateRange';
import { Failed } from '../../../parts/Why';
import { KINDS } from '../../../report/exportText';
import { periodOf } from '../reports/period';
import { FormatFields, formatIn } from './FormatFields';
import { Words } from './Words';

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
      const what = String(fields.get('what'));
      return makeExport(company, { what, ...formatIn(fields), period: `${from}..${to}`, timeZone: zone });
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
      <FormatFields />
      <button type="submit" className="main" disabled={making.isPending}>
        {t('exports.make')}
      </button>
      <Failed of={making} />
    </form>
  );
}
