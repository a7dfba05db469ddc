import './live.css';

import type { ReactNode } from 'react';

import type { LiveQueue } from '../../../api/reports/reporting';
import { useText } from '../../../i18n/text';
import { ExpectedWait } from '../../../parts/ExpectedWait';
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
              <ExpectedWait
                ms={it.expectedWaitUnknown ? undefined : it.expectedWaitMs}
                longestSince={it.longestWaitingSinceMs}
              />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
