import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { reportQuery } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { sortedByName } from '../../../format/text';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { tallyOf } from '../../../report/figures/tally';
import { useTallyColumns, type Row } from '../../../report/figures/tallyColumns';

/** How today went in each queue. */
export default function QueuesToday({ company }: { company: string }): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const day = dayOf(useNow(60_000), zone).toString();
  const read = useQuery(reportQuery(company, { period: day, timeZone: zone, by: 'queue' }));
  const name = useNames(company);
  const columns = useTallyColumns(company, t('column.queue'));
  const rows = (read.data?.rows ?? []).map(({ queueId: queue, figures }): Row => ({
    key: queue,
    name: name(queue),
    sort: name(queue),
    tally: tallyOf(figures),
    calls: (figure) => ({ from: day, to: day, queue, figure }),
  }));
  if (rows.length === 0 && !read.error) return null;
  return (
    <section>
      <h2>{t('today.queues')}</h2>
      <Late of={read} />
      {rows.length > 0 && (
        <DataTable
          label={t('today.queues')}
          columns={columns}
          rows={sortedByName(rows, (it) => name(it.key))}
          id={(row) => row.key}
        />
      )}
    </section>
  );
}
