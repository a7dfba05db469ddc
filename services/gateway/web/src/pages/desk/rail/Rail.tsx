import './rail.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, type ComponentProps, type ReactNode } from 'react';

import { agentDayQuery, dayKey, REPORTED_MS } from '../../../api/desk/day';
import { useNames } from '../../../api/names';
import { useSeatedAgents } from '../../../app/agent/seat';
import { useSession } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { usePhone } from '../../../phone';
import { takesCalls } from '../../staff/activity';
import { Shortcuts } from '../../staff/Shortcuts';
import { DayFigures } from './DayFigures';
import { MyQueues } from './MyQueues';
import { Presence } from './Presence';
import { WorkList } from './WorkList';

const AlertSettings = lazy(() => import('./AlertSettings').then((it) => ({ default: it.AlertSettings })));

/** What is always in view: the agent's state, work, queues and day. */
export function Rail({ outdated, ...work }: ComponentProps<typeof WorkList> & { outdated: boolean }): ReactNode {
  const t = useText();
  const name = useNames();
  const { agent } = work;
  const { agentId } = agent;
  const who = useSession();
  const seated = useSeatedAgents(who);
  const own = seated[0] === agentId;
  const browserPhone = usePhone().status !== 'off' && own;
  const day = useQuery(agentDayQuery(agentId));
  useRefreshedDay(agentId, `${agent.slots.length} ${agent.reason}`);
  return (
    <div className="pane rail">
      <Presence agent={agent} outdated={outdated} />
      <WorkList {...work} />
      <div className="rail-end">
        <MyQueues agentId={agentId} />
        <section className="rail-day" aria-label={t('nav.myDay')}>
          <Link to="/my-day" search={{ agent: agentId }}>
            {t('nav.myDay')}
          </Link>
          <DayFigures of={day.error ? undefined : day.data} />
        </section>
        <div className="rail-phone">
          {who.agentId !== agentId && <b>{name(agentId)}</b>}
          {takesCalls(agent) && !outdated && !browserPhone && (
            <p className={agent.reachable ? 'small quiet' : 'small missed'}>
              {t(agent.reachable ? 'desk.phoneReady' : 'desk.noPhone')}
            </p>
          )}
          <Suspense>{seated.includes(agentId) && <AlertSettings />}</Suspense>
          <Shortcuts
            of={[
              ['Alt A', 'control.answer'],
              ['Alt M', 'control.mute'],
              ['Alt H', 'control.hold'],
              ['Alt K', 'control.keypad'],
              ['Alt T', 'shortcuts.transfer'],
              ['Enter', 'transfer.consult'],
              ['Shift Enter', 'transfer.now'],
              ['Alt S', 'transfer.swap'],
              ['Alt B', 'transfer.back'],
              ['Alt C', 'transfer.conference'],
              ['Alt U', 'interpreter.call'],
              ['Alt R', 'shortcuts.recording'],
              ['Alt X, Alt X', 'control.hangUp'],
              ['Alt O', 'campaign.desk.machine'],
              ['Alt P', 'campaign.desk.leaveMessage'],
              ['Alt L', 'campaign.desk.later'],
              ['Alt V', 'campaign.desk.never'],
              ['Alt E', 'thread.reply'],
              ['#', 'canned.title'],
              ['Alt N', 'desk.note'],
              ['Alt I', 'knowledge.search'],
              ['Alt W', 'shortcuts.finish'],
              ['Alt G', 'agent.available'],
              ['Alt 1…9', 'shortcuts.work'],
              ['F6', 'shortcuts.pane'],
              ['Esc', 'panel.close'],
            ]}
          />
        </div>
      </div>
    </div>
  );
}

/** Asks for the day and the callbacks again after each `change`. */
function useRefreshedDay(agentId: string, change: string): void {
  const queries = useQueryClient();
  useEffect(() => {
    const timer = setTimeout(() => change && queries.invalidateQueries({ queryKey: dayKey(agentId) }), REPORTED_MS);
    return () => clearTimeout(timer);
  }, [queries, agentId, change]);
}
