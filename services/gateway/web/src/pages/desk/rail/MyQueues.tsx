import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { agentQueuesQuery } from '../../../api/desk/day';
import { namesQuery, useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Since } from '../../../parts/Since';

const SHOWN_COUNT_MAX = 5;

/** The agent's queues with the most waiting contacts. */
export function MyQueues({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const names = useQuery(namesQuery()).data?.known;
  const read = useQuery(agentQueuesQuery(agentId));
  const queues = read.data?.queues.toSorted((one, other) => other.waitingCount - one.waitingCount) ?? [];
  if (read.data && queues.length === 0) return null;
  const client = (id: string) => name(names?.find((it) => it.id === id)?.companyId ?? '');
  return (
    <section className="my-queues" aria-label={t('desk.myQueues')}>
      <div className="spread">
        <b>{t('desk.myQueues')}</b>
        <span className="small quiet">{t('desk.backlog')}</span>
      </div>
      <ul className={read.error ? 'small quiet' : 'small'}>
        {queues.slice(0, SHOWN_COUNT_MAX).map(({ queueId, waitingCount, longestWaitingSinceMs }) => (
          <li key={queueId}>
            <span className="cut">{name(queueId)}</span>
            <span>{waitingCount}</span>
            <span>
              <Since at={read.error ? 0 : longestWaitingSinceMs} />
            </span>
            <span className="cut quiet" title={client(queueId)}>
              {client(queueId)}
            </span>
          </li>
        ))}
      </ul>
      <Late of={read} />
    </section>
  );
}
