import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useLive } from '../../../api/reports/live';
import { callbacksQuery } from '../../../api/queries';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Callbacks } from './Callbacks';
import { Gone } from './Gone';
import { LiveNow } from './LiveNow';
import { LiveLevel } from './LiveLevel';
import { Waits } from './Waits';

/** This minute: the counts, who waits, the callers that gave up within the hour, and promised callbacks. */
export function Live(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/live' });
  useTitle(t('nav.live'));
  const { moment } = useLive(company);
  const callbacks = useQuery(callbacksQuery(company));
  return (
    <main id="main" className="page moving">
      <div className="beside">
        <LiveNow company={company} heading="h1">
          {moment?.today && <LiveLevel of={moment.today} />}
          <p className="small">
            <Link to="/$company/wall" params={{ company }}>
              {t('live.wall')}
            </Link>
          </p>
        </LiveNow>
        {moment && <Waits company={company} waits={moment.waits} queues={moment.queues} />}
      </div>
      <Gone company={company} />
      <Callbacks company={company} read={callbacks} />
    </main>
  );
}
