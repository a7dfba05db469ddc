import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import type { Queue } from '../../../api/operator';
import { explainQuery, type WaitingContact } from '../../../api/queries';
import { useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Since } from '../../../parts/Since';
import { Explained } from './Explained';
import { reasonId } from './reason';

/** The waiting contacts in the order of service, each with the reason; the chosen one in detail. */
export function Waiting(props: { queue: Queue; chosen: string | undefined; known: boolean }): ReactNode {
  const { queue, chosen, known } = props;
  const t = useText();
  const columns = useMemo((): Column<WaitingContact & { place: number }>[] => {
    return [
      {
        id: 'place',
        title: t('column.place'),
        cell: (it) => (
          <Link to="." search={(old) => ({ ...old, contact: it.contactId })} data-row="" resetScroll={false}>
            {t('queue.place', { place: it.place })}
          </Link>
        ),
      },
      { id: 'since', title: t('column.waits'), cell: (it) => <Since at={it.enqueuedAtMs} />, figure: true },
      { id: 'why', title: t('column.why'), cell: (it) => <Why contact={it.contactId} /> },
      { id: 'rounds', title: t('column.rounds'), cell: (it) => it.roundCount, figure: true, wide: true },
    ];
  }, [t]);
  const rows = queue.waiting.map((it, index) => ({ ...it, place: index + 1 }));
  if (rows.length === 0) return known && <p className="lead quiet">{t('queue.empty')}</p>;
  return (
    <section>
      <h2>{t('queue.waiting')}</h2>
      <DataTable label={t('queue.waiting')} columns={columns} rows={rows} id={(it) => it.contactId} selected={chosen} />
      {chosen && rows.some((it) => it.contactId === chosen) && <Explained contact={chosen} queueId={queue.queueId} />}
    </section>
  );
}

function Why({ contact }: { contact: string }): ReactNode {
  const t = useText();
  const { data } = useQuery(explainQuery(contact));
  return data ? t(reasonId(data.reason)) : '–';
}
