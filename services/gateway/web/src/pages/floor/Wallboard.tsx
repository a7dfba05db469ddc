import '../client/live/wall.css';
import './wallboard.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { alertsQuery } from '../../api/floor';
import { useNames } from '../../api/names';
import { useNow } from '../../app/now';
import { useTitle } from '../../app/title';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { Figures } from '../../parts/Figures';
import { Late } from '../../parts/Late';
import { LiveAge } from '../../parts/LiveAge';
import { figuresOf, shown } from '../../report/figures/serviceCounts';
import type { State } from '../staff/activity';
import { countByState } from './agents/rows';
import { useAgentRows } from './agents/useAgentRows';
import { LevelCell } from './LevelCell';
import { useQueueRows, type QueueRow } from './queueRows';
import { useSiteNames } from './siteNames';

const QUEUE_COUNT_MAX = 5;

const longestWait = (rows: QueueRow[], now: number) => {
  const since = rows.map((it) => Number(it.queue.longestWaitingSinceMs)).filter(Boolean);
  return since.length > 0 ? duration(now - Math.min(...since)) : '–';
};

/** The wallboard of the floor, a team, a client or a site. It names no agent, because the whole room reads it. */
export function Wallboard(): ReactNode {
  const t = useText();
  const [name, siteName] = [useNames(), useSiteNames()];
  const { clock, number, percent } = useFormats();
  const filter = useSearch({ from: '/operator/wallboard' });
  const { team = '', client = '', site = '' } = filter;
  const title = [name(team), name(client), siteName(site)].filter(Boolean).join(' · ') || t('nav.floor');
  useTitle(title);
  const { rows, total, queues, figures } = useQueueRows(filter, useQuery(alertsQuery(filter)).data?.alerts);
  const { rows: staff, known, agents, roster } = useAgentRows(filter);
  const failed = [queues, agents].find((it) => it.error);
  const ticking = useNow(1000);
  const now = failed?.heardAt || ticking;
  const counts = countByState(staff);
  const inStates = (...states: State[]) =>
    known ? number(states.reduce((sum, it) => sum + (counts.get(it) ?? 0), 0)) : '–';
  return (
    <main id="main" className="wall wallboard">
      <div className="heading">
        <h1>{title}</h1>
        <LiveAge at={Math.min(queues.heardAt, agents.heardAt)} />
        <b>{clock(ticking)}</b>
      </div>
      <Figures
        of={[
          {
            word: t('floor.waiting'),
            figure: queues.all && known ? number(rows.reduce((sum, it) => sum + it.queue.waitingCount, 0)) : '–',
          },
          { word: t('column.longest'), figure: longestWait(rows, now) },
          { word: t('board.level'), figure: shown(total?.level, percent) },
          { word: t('floor.abandoned'), figure: shown(total?.abandonRate, percent) },
          { word: t('agent.available'), figure: inStates('available') },
          { word: t('agent.talking'), figure: inStates('talking', 'hold', 'ringing') },
          { word: t('agent.wrapUp'), figure: inStates('wrapUp') },
          { word: t('agent.break'), figure: inStates('break') },
        ]}
      />
      <table aria-label={t('floor.queues')}>
        <thead>
          <tr>
            {(['floor.worstFirst', 'floor.waiting', 'floor.longest', 'board.level'] as const).map((id) => (
              <th key={id} scope="col">
                {t(id)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, QUEUE_COUNT_MAX).map((row) => (
            <tr key={row.queue.queueId}>
              <th scope="row">
                {row.queue.name} <span className="quiet">· {name(row.queue.companyId)}</span>
              </th>
              <td>{number(row.queue.waitingCount)}</td>
              <td className={row.longWait ? 'missed short' : ''}>{longestWait([row], now)}</td>
              <LevelCell today={figuresOf(row.today?.counts).level} row={row} />
            </tr>
          ))}
        </tbody>
      </table>
      <Late of={failed ? { error: failed.error, dataUpdatedAt: failed.heardAt } : roster.error ? roster : figures} />
      <Link to="/floor" search={{ client: filter.client, team: filter.team, site: filter.site }}>
        {t('wall.leave')}
      </Link>
    </main>
  );
}
