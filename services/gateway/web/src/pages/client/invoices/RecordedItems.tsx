import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { Item } from '../../../api/queries';
import { duration } from '../../../format/duration';
import { exact, sum } from '../../../format/money';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';

/** Items as a dispute recorded them. Each opens its contact. */
export function RecordedItems(props: { company: string; label: string; items: Item[]; currency: string }): ReactNode {
  const { company, label, items, currency } = props;
  const t = useText();
  const { moment, exactMoney, number } = useFormats();
  const name = useNames(company);
  const columns = useMemo(
    (): Column<Item>[] => [
      {
        id: 'ended',
        title: t('column.ended'),
        cell: (it) =>
          it.contactId ? (
            <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
              {moment(it.occurredAtMs)}
            </Link>
          ) : (
            moment(it.occurredAtMs)
          ),
        by: (it) => Number(it.occurredAtMs),
      },
      { id: 'agent', title: t('column.agent'), cell: (it) => (it.agentId ? name(it.agentId) : '–') },
      { id: 'charged', title: t('column.charged'), cell: (it) => duration(Number(it.billedMs)), figure: true },
      {
        id: 'cost',
        title: t('column.cost'),
        cell: (it) => exactMoney(exact(it.exactAmount), currency),
        figure: true,
      },
    ],
    [t, company, moment, exactMoney, currency, name],
  );
  const cost = exactMoney(sum(items.map((it) => exact(it.exactAmount))), currency);
  return (
    <DataTable
      label={label}
      columns={columns}
      rows={items}
      id={(it) => it.itemId}
      total={{ ended: t('items.all', { count: items.length, number: number(items.length) }), cost }}
    />
  );
}
