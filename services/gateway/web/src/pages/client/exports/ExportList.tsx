import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { exportsQuery, makeExport } from '../../../api/reports/exports';
import type { ContactFilter } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DayField } from '../../../parts/DateField';
import { FormatFields, formatIn } from './FormatFields';

interface Props {
  company: string;
  what: 'contacts' | 'intervals' | 'company_intervals';
  filter: ContactFilter;
  /** The time that the list covers; `null` where it is open. */
  fromMs: number | null;
  toMs: number | null;
}

/** Exports a list as it is filtered, and opens the page on which the file appears. */
export default function ExportList({ company, what, filter, fromMs, toMs }: Props): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const now = useNow(60_000);
  const last = dayOf(Math.min(now, (toMs ?? Infinity) - 1), zone);
  // An export needs a period, so a list without one starts with its month.
  const first = fromMs === null ? last.set({ day: 1 }) : dayOf(fromMs, zone);
  const act = async (fields: FormData) => {
    const period = `${fields.get('from')}..${fields.get('to')}`;
    await makeExport(company, { what, filter, period, timeZone: zone, ...formatIn(fields) });
    await queries.invalidateQueries(exportsQuery(company));
    await navigate({ to: '/$company/exports', params: { company } });
  };
  return (
    <Action title={t('exports.list')} effect={t(`exports.of.${what}`)} act={(_, fields) => act(fields)} signed={false}>
      <DayField
        label={t('exports.firstDay')}
        name="from"
        isRequired
        isReadOnly={fromMs !== null}
        defaultValue={first.toString()}
      />
      <DayField
        label={t('exports.lastDay')}
        name="to"
        isRequired
        isReadOnly={toMs !== null}
        defaultValue={last.toString()}
      />
      <FormatFields />
    </Action>
  );
}
