import { useMemo, type ReactNode } from 'react';

import type { IntervalPlan } from '../../../api/reports/intervalImports';
import { Columns, type ColumnOf } from '../../../charts/Columns';
import { useFormats, useText } from '../../../i18n/text';
import { Figures } from '../../../parts/Figures';

const DAY_MS = 86_400_000;
/** A longer span is drawn without its gaps. */
const SPAN_DAY_COUNT_MAX = 2000;

/** The figures by which a planner sees that a file was read correctly. */
export function ImportSummary({ of }: { of: IntervalPlan }): ReactNode {
  const t = useText();
  const { calendarDay, city, number } = useFormats();
  const { days } = of;
  const columns = useMemo(
    () =>
      withGaps(days).map(([date, count], key): ColumnOf => {
        const tick = calendarDay(date);
        const says = `${tick}: ${count === undefined ? '–' : t('intervalImport.count', { count })}`;
        return { key, tick, says, parts: [{ tone: 'kept', count: count ?? 0 }] };
      }),
    [days, t, calendarDay],
  );
  const [first, last] = [days.at(0), days.at(-1)];
  if (!first || !last) return <p className="no-days quiet">{t('intervalImport.noDays')}</p>;
  const seconds = Math.round(Number(of.handleMs) / 1000);
  return (
    <section>
      <h3 className="lead">
        {t('intervalImport.span', { first: calendarDay(first.date), last: calendarDay(last.date), count: days.length })}
      </h3>
      {of.timeZone && <p className="quiet">{t('intervalImport.zone', { city: city(of.timeZone) })}</p>}
      <Figures
        of={[
          { word: t('intervalImport.contacts'), figure: number(of.contactCount) },
          { word: t('intervalImport.perDay'), figure: number(Math.round(Number(of.contactCount) / days.length)) },
          {
            word: t('intervalImport.handle'),
            figure: seconds > 0 ? t('intervalImport.seconds', { count: seconds }) : '–',
          },
          {
            word: t('intervalImport.length'),
            figure: t('intervalImport.minutes', { count: Number(of.intervalMs) / 60_000 }),
          },
        ]}
      />
      <Columns label={t('intervalImport.chart')} columns={columns} unit={number} />
    </section>
  );
}

/** Each date from the first day to the last, with its contacts if the file has it. */
function withGaps(days: IntervalPlan['days']): [date: string, count: number | undefined][] {
  const counts = new Map(days.map((it) => [it.date, Number(it.contactCount)]));
  const start = Date.parse(days.at(0)?.date ?? '');
  const length = (Date.parse(days.at(-1)?.date ?? '') - start) / DAY_MS + 1;
  if (length > SPAN_DAY_COUNT_MAX) return [...counts];
  return Array.from({ length }, (_, nth) => {
    const date = new Date(start + nth * DAY_MS).toISOString().slice(0, 10);
    return [date, counts.get(date)];
  });
}
