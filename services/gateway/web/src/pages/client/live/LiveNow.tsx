import type { ReactNode } from 'react';

import { useLive } from '../../../api/reports/live';
import { useText } from '../../../i18n/text';
import { Announce } from '../../../parts/Announce';
import { Figures } from '../../../parts/Figures';
import { Late } from '../../../parts/Late';
import { LiveAge } from '../../../parts/LiveAge';
import { Since } from '../../../parts/Since';
import { LiveQueues } from './LiveQueues';

interface Props {
  company: string;
  heading?: 'h1' | 'h2';
  children?: ReactNode;
}

/** The four counts of this moment, and each queue. */
export function LiveNow({ company, heading: Heading = 'h2', children }: Props): ReactNode {
  const t = useText();
  const read = useLive(company);
  const { board, moment } = read;
  return (
    <section>
      <Heading>
        {t('live.now')} <LiveAge at={read.dataUpdatedAt} />
      </Heading>
      <Figures
        of={[
          { word: t('live.waiting'), figure: board?.waitingCount ?? '–' },
          { word: t('live.longest'), figure: board ? <Since at={board.longestWaitingSinceMs} /> : '–' },
          { word: t('live.talking'), figure: board?.talkingCount ?? '–' },
          { word: t('live.free'), figure: board?.readyAgentCount ?? '–' },
        ]}
      />
      {board && (
        <p className="small quiet">
          {t('live.agents', { ready: board.readyAgentCount, count: board.signedInAgentCount })}
        </p>
      )}
      <Late of={read} />
      {moment && moment.queues.length > 0 && <LiveQueues queues={moment.queues} />}
      {children}
      {board && <Announce text={t('live.told', { waiting: board.waitingCount, talking: board.talkingCount })} />}
    </section>
  );
}
