import type { ReactNode } from 'react';

import type { LeadRow } from '../../api/campaigns/lists';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { useCampaignWords } from './words';

/** Rows of a list with their lines, and what became of each. `names` are the headings of the client's columns. */
export function RowTable({ label, names, rows }: { label: string; names: string[]; rows: LeadRow[] }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const columns: Column<LeadRow>[] = [
    { id: 'line', title: t('campaign.rows.line'), figure: true, cell: (it) => it.lineNumber },
    {
      id: 'fate',
      title: t('campaign.rows.fate'),
      cell: (it) => (
        <>
          <span className={it.fate === 'refused' ? 'outcome lost' : 'outcome'}>
            {[word('fate', it.fate), it.numbers.map(phone).join(', ')].filter(Boolean).join(': ')}
          </span>{' '}
          {it.remark && (
            <span className="quiet">
              {[it.remark, ...it.otherRemarks].map((remark) => word('remark', remark, it.remarkText)).join(' ')}
            </span>
          )}
        </>
      ),
    },
    ...names.map((name, nth) => ({ id: `cell-${nth}`, title: name, cell: (it: LeadRow) => it.cells[nth] })),
  ];
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- a wide list scrolls and holds no control
    <div className="list-rows" role="region" aria-label={label} tabIndex={0}>
      <DataTable label={label} columns={columns} rows={rows} id={(it) => it.lineNumber} />
    </div>
  );
}
