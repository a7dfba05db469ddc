import { useMemo, type ReactNode } from 'react';

import type { Margin } from '../../api/billing/margin';
import { duration } from '../../format/duration';
import { startOfStep } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';

interface Day {
  from: number;
  revenue: bigint;
  cost: bigint;
  workedMs: number;
}

/** Charges and pay of each day, by the zone of the month. */
export function MarginDays({ of }: { of: Margin }): ReactNode {
  const t = useText();
  const { money, locale } = useFormats();
  const days = useMemo(() => {
    const all = new Map<number, Day>();
    for (const hour of of.hours) {
      const from = startOfStep(Number(hour.fromMs), 'day', of.timeZone, locale);
      const day = all.get(from) ?? { from, revenue: 0n, cost: 0n, workedMs: 0 };
      day.revenue += BigInt(hour.revenueMicros);
      day.cost += BigInt(hour.costMicros);
      day.workedMs += Number(hour.workedMs);
      all.set(from, day);
    }
    return [...all.values()];
  }, [of, locale]);
  const columns = useMemo((): Column<Day>[] => {
    const day = new Intl.DateTimeFormat(locale, {
      timeZone: of.timeZone,
      weekday: 'short',
      day: 'numeric',
      month: 'short',
    });
    const sum = (id: string, title: string, value: (it: Day) => bigint, wide = false): Column<Day> => ({
      id,
      title,
      cell: (it) => money(String(value(it)), of.currency),
      by: (it) => Number(value(it)),
      figure: true,
      wide,
    });
    return [
      { id: 'day', title: t('step.day'), cell: (it) => day.format(it.from), by: (it) => it.from },
      {
        id: 'worked',
        title: t('margin.worked'),
        cell: (it) => duration(it.workedMs),
        by: (it) => it.workedMs,
        figure: true,
        wide: true,
      },
      sum('revenue', t('margin.revenue'), (it) => it.revenue),
      sum('cost', t('margin.cost'), (it) => it.cost),
      {
        ...sum('margin', t('nav.margin'), (it) => it.revenue - it.cost),
        cell: (it) => (
          <b className={it.revenue < it.cost ? 'short' : ''}>{money(String(it.revenue - it.cost), of.currency)}</b>
        ),
      },
    ];
  }, [t, money, locale, of.currency, of.timeZone]);
  return <DataTable label={t('nav.margin')} columns={columns} rows={days} id={(it) => String(it.from)} />;
}
