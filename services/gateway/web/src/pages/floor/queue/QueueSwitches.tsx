import type { ReactNode } from 'react';

import { drainQueue, pauseQueue, resumeQueue } from '../../../api/desk/commands';
import type { Queue } from '../../../api/operator';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';

/** Pauses, drains and resumes a queue. */
export function QueueSwitches({ queue: { queueId, switched } }: { queue: Queue }): ReactNode {
  const t = useText();
  return (
    <div className="acts">
      {switched && <Action title={t('queue.resume')} act={(why) => resumeQueue(queueId, why)} main />}
      {switched?.mode !== 'QUEUE_MODE_PAUSED' && (
        <Action title={t('queue.pause')} effect={t('queue.pauseEffect')} act={(why) => pauseQueue(queueId, why)} />
      )}
      {switched?.mode !== 'QUEUE_MODE_DRAINED' && (
        <Action title={t('queue.drain')} effect={t('queue.drainEffect')} act={(why) => drainQueue(queueId, why)} />
      )}
    </div>
  );
}
