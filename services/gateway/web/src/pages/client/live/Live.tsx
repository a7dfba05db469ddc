import { useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useLive } from '../../../api/reports/live';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Gone } from './Gone';
import { LiveNow } from './LiveNow';
import { LiveLevel } from './LiveLevel';
import { Waits } from './Waits';

/** This minute: the counts, the waiting contacts, and the callers that gave up within the hour. */
export function Live(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/live' });
  useTitle(t('nav.live'));
  const { moment } = useLive(company);
  return (
    <main id="main" className="page moving">
      <div className="beside">
        <LiveNow company={company} heading="h1">
          {moment?.today && <LiveLevel of={moment.today} />}
        </LiveNow>
        {moment && <Waits company={company} waits={moment.waits} queues={moment.queues} />}
      </div>
      <Gone company={company} />
    </main>
  );
}
