import './live.css';

import type { ReactNode } from 'react';

import type { LiveQueue } from '../../../api/reports/reporting';
import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';
import { Since } from '../../../parts/Since';

/** Each queue of a client, live: how many contacts wait, and the expected wait of the next one. */
export function LiveQueues({ queues }: { queues: LiveQueue[] }): ReactNode {
  const t = useText();
  return (
    <table className="queues" aria-label={t('queues.title')}>
      <thead>
        <tr>
          <th scope="col">{t('column.queue')}</th>
          <th scope="col">{t('column.waiting')}</th>
          <th scope="col">{t('column.longest')}</th>
          <th scope="col">{t('column.expected')}</th>
        </tr>
      </thead>
      <tbody>
        {queues.map((it) => (
          <tr key={it.queueId}>
            <th scope="row">{it.queueName || it.queueId}</th>
            <td>{it.waitingCount}</td>
            <td>
              <Since at={it.longestWaitingSinceMs} />
            </td>
            <td>
              {Number(it.expectedWaitMs) >= 1000
                ? t('queue.upTo', { time: duration(Number(it.expectedWaitMs)) })
                : it.readyAgentCount > 0
                  ? t('live.atOnce')
                  : '–'}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
