import type { ReactNode } from 'react';

import type { Report } from '../../../api/reports/reporting';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { tallyOf } from '../../../report/figures/tally';
import { useTallyColumns, type Row } from '../../../report/figures/tallyColumns';
import { periodBefore, type Period } from './period';
import { callsOfReport, useReport, type Asked } from './reported';

/** The totals of a report above those of the period before it. */
export function Comparison(props: { company: string; report: Report; period: Period; asked: Asked }): ReactNode {
  const { company, report, period, asked } = props;
  const t = useText();
  const { locale, zone } = useFormats();
  const before = useReport(company, periodBefore(period, zone), { ...asked, by: 'queue' });
  const columns = useTallyColumns(company, t('reports.period'));
  const days = new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeZone: zone });
  const row = (of: Report): Row => {
    const calls = callsOfReport(of, asked);
    return {
      key: of.fromMs,
      name: days.formatRange(Number(of.fromMs), Number(of.toMs) - 1),
      sort: Number(of.fromMs),
      tally: tallyOf(of.total),
      calls: (figure) => ({ ...calls, figure }),
    };
  };
  return (
    <section>
      <h2>{t('reports.comparison')}</h2>
      <Late of={before} />
      {before.data && (
        <DataTable
          label={t('reports.comparison')}
          columns={columns}
          rows={[report, before.data].map(row)}
          id={(it) => it.key}
        />
      )}
    </section>
  );
}
