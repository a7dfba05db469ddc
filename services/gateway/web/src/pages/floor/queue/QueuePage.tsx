import '../floor.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { useQueues, type Queue } from '../../../api/operator';
import { queuesQuery } from '../../../api/queries';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { ExpectedWait } from '../../../parts/ExpectedWait';
import { Figures } from '../../../parts/Figures';
import { Late } from '../../../parts/Late';
import { LiveAge } from '../../../parts/LiveAge';
import { Since } from '../../../parts/Since';
import { QueueSwitches } from './QueueSwitches';
import { Waiting } from './Waiting';

/** One queue: its waiting contacts in order, and why each still waits. */
export function QueuePage(): ReactNode {
  const name = useNames();
  const t = useText();
  const { queue: id } = useParams({ from: '/operator/queues/$queue' });
  const { contact } = useSearch({ from: '/operator/queues/$queue' });
  const watched = useQueues();
  const seen = watched.all?.find((it) => it.queueId === id);
  const read = useQuery({ ...queuesQuery(seen?.companyId ?? ''), enabled: Boolean(seen) });
  useTitle(seen?.name ?? name(id));
  if (watched.all && !seen) return <Missing />;
  const queue = read.data?.queues.find((it) => it.queueId === id) ?? seen;
  return (
    <main id="main" className="page moving">
      <p>
        <Link to="/floor">← {t('nav.floor')}</Link>
      </p>
      <div className="heading">
        <h1>
          {queue?.name || name(id)} {queue && <span className="quiet">· {name(queue.companyId)}</span>}{' '}
          <LiveAge at={read.dataUpdatedAt} />
        </h1>
        {queue && <QueueSwitches queue={queue} />}
      </div>
      {queue?.switched && <Switched by={queue.switched} />}
      {queue && <Counts of={queue} />}
      <Late of={read.error ? read : { error: watched.error, dataUpdatedAt: watched.heardAt }} />
      {queue && <Waiting queue={queue} chosen={contact} known={Boolean(read.data) && !read.error} />}
    </main>
  );
}

function Counts({ of }: { of: Queue }): ReactNode {
  const t = useText();
  const expected = <ExpectedWait ms={of.expectedWait?.p80Ms} longestSince={of.longestWaitingSinceMs} />;
  return (
    <Figures
      of={[
        { word: t('live.waiting'), figure: of.waitingCount },
        { word: t('live.longest'), figure: <Since at={of.longestWaitingSinceMs} /> },
        { word: t('column.expected'), figure: expected },
        { word: t('live.free'), figure: of.readyAgentCount },
      ]}
    />
  );
}

function Switched({ by }: { by: NonNullable<Queue['switched']> }): ReactNode {
  const t = useText();
  const id = by.mode === 'QUEUE_MODE_DRAINED' ? 'queue.drained' : 'queue.paused';
  return (
    <p className="outcome lost">
      {t(id, { author: by.authorName || by.author, reason: by.reason })} <Since at={by.sinceMs} />
    </p>
  );
}
