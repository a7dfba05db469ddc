import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';

import { useNames } from '../../../api/names';
import type { Item } from '../../../api/queries';
import { duration, preciseDuration } from '../../../format/duration';
import { decimal, exact } from '../../../format/money';
import { useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';

/** What a row tells of a piece of work. Its time opens its seconds. `sorted` when all rows are here. */
export function useItemColumns(company: string, currency: string, sorted: boolean): Column<Item>[] {
  const t = useText();
  const { moment, mark, exactMoney } = useFormats();
  const name = useNames(company);
  return useMemo(() => {
    const by = (of: (item: Item) => number | string) => (sorted ? { by: of } : {});
    return [
      {
        id: 'ended',
        title: t('column.ended'),
        cell: (item) => (
          <Link
            to="."
            search={(old) => ({ ...old, item: item.itemId })}
            data-row=""
            className="unbroken"
            resetScroll={false}
          >
            {moment(item.occurredAtMs)}
          </Link>
        ),
        ...by((item) => Number(item.occurredAtMs)),
      },
      {
        id: 'agent',
        title: t('column.agent'),
        cell: (item) => (item.agentId ? name(item.agentId) : '–'),
        ...by((item) => name(item.agentId)),
      },
      {
        id: 'measured',
        title: t('column.measured'),
        cell: (item) => (item.measuredMs === '0' ? '–' : preciseDuration(Number(item.measuredMs), mark)),
        ...by((item) => Number(item.measuredMs)),
        figure: true,
        wide: true,
      },
      {
        id: 'charged',
        title: t('column.charged'),
        cell: (item) => (item.billedMs === '0' ? '–' : duration(Number(item.billedMs))),
        ...by((item) => Number(item.billedMs)),
        figure: true,
      },
      {
        id: 'cost',
        title: t('column.cost'),
        cell: (item) => exactMoney(exact(item.exactAmount), currency),
        ...by((item) => Number(decimal(exact(item.exactAmount), 6))),
        figure: true,
      },
    ];
  }, [t, moment, mark, exactMoney, currency, sorted, name]);
}
