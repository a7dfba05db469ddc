import type { ReactNode } from 'react';

import type { ListPreview, RemarkCount } from '../../api/campaigns/lists';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { useCampaignWords } from './words';

/** How many rows of a list have each remark. */
export function Remarks({ remarks }: { remarks: RemarkCount[] }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  if (remarks.length === 0) return null;
  const label = t('campaign.remarks.title');
  const columns: Column<RemarkCount>[] = [
    { id: 'remark', title: label, cell: (it) => word('remark', it.remark, it.remarkText) },
    {
      id: 'fate',
      title: t('campaign.rows.fate'),
      cell: (it) => <span className={it.fate === 'refused' ? 'outcome lost' : 'outcome'}>{word('fate', it.fate)}</span>,
    },
    { id: 'rows', title: t('campaign.lists.rows'), figure: true, cell: (it) => number(it.rowCount) },
    { id: 'line', title: t('campaign.remarks.firstLine'), figure: true, cell: (it) => it.firstLineNumber },
  ];
  return (
    <div className="list-remarks">
      <DataTable label={label} columns={columns} rows={remarks} id={(it) => `${it.fate} ${it.remark}`} />
    </div>
  );
}

/** What an import would do. */
export function PreviewCounts({ preview }: { preview: ListPreview }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  if (preview.repeatedImport) return <p>{t('campaign.upload.repeated')}</p>;
  const { takenCount, mergedCount, refusedCount, closedLeads } = preview;
  const counts = { taken: number(takenCount), merged: number(mergedCount), refused: number(refusedCount) };
  const count = number(Number(takenCount) + Number(mergedCount) + Number(refusedCount));
  const reasons = closedLeads.map((it) => `${word('loss', it.reason)}: ${number(it.leadCount)}`).join('; ');
  return (
    <section>
      <p>
        {t('campaign.upload.counts', counts)} {preview.more && t('campaign.upload.counted', { count })}
      </p>
      {reasons && <p>{t('campaign.upload.closed', { reasons })}</p>}
      <Remarks remarks={preview.remarks} />
    </section>
  );
}
