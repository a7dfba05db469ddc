import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import type { LiveMoment, LiveQueue } from '../../../api/reports/reporting';
import { useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Rows } from '../../../parts/Rows';
import { Since } from '../../../parts/Since';

type Wait = LiveMoment['waits'][number];

/** The waiting contacts, the longest first. The wait leads to the call. */
export function Waits(props: { company: string; waits: Wait[]; queues: LiveQueue[] }): ReactNode {
  const { company, waits, queues } = props;
  const t = useText();
  const columns = useMemo((): Column<Wait>[] => {
    const name = (id: string) => queues.find((it) => it.queueId === id)?.queueName || id;
    return [
      {
        id: 'waits',
        title: t('column.waits'),
        cell: (it) => (
          <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
            <Since at={it.sinceMs} />
          </Link>
        ),
      },
      { id: 'queue', title: t('column.queue'), cell: (it) => name(it.queueId) },
    ];
  }, [t, company, queues]);
  return (
    <Rows title={t('live.here')} none={t('live.nobody')} columns={columns} rows={waits} id={(it) => it.contactId} />
  );
}
