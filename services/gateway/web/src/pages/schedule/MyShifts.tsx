import './schedule.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import {
  agentAdherenceQuery,
  agentShiftsQuery,
  answerRequest,
  changeFeed,
  requestSwap,
  swapOptionsQuery,
  useRosterChange,
  type Shift,
  type ShiftRequest,
} from '../../api/rosters';
import { agentLeaveQuery, requestLeave } from '../../api/workforce/leave';
import { useNow } from '../../app/now';
import { Missing } from '../../app/routes/Missing';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Figures } from '../../parts/Figures';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { adherenceOf, conformanceOf, useRosterFormats, wordOf } from './figures';
import { OwnWeeks } from './hours/OwnWeeks';
import { Balances } from './leave/Balances';
import { LeaveFields, readLeave } from './leave/LeaveFields';
import { OwnPattern, OwnPreferences } from './patterns/OwnPattern';
import { RequestText } from './Requests';
import { activitiesOf, useShiftText } from './shiftParts';

/** An agent's next shifts and breaks, its hours, adherence, leave, swaps, pattern and preferences. */
export function MyShifts(): ReactNode {
  const { agentId } = useSession();
  return agentId ? <AgentShifts agent={agentId} /> : <Missing />;
}

function AgentShifts({ agent }: { agent: string }): ReactNode {
  const t = useText();
  const { weekday } = useFormats();
  const { share } = useRosterFormats();
  const { times, activity } = useShiftText();
  useTitle(t('nav.myShifts'));
  const now = useNow(30_000);
  const change = useRosterChange();
  const read = useQuery(agentShiftsQuery(agent));
  const { today, month } = useQuery(agentAdherenceQuery(agent)).data ?? {};
  const leave = useQuery(agentLeaveQuery(agent));
  const next = read.data?.shifts.find((it) => Number(it.toMs) > now);
  return (
    <main id="main" className="page my-shifts">
      <h1>
        {next
          ? t(Number(next.fromMs) > now ? 'roster.nextShift' : 'roster.currentShift', {
              day: weekday(next.fromMs),
              span: times(next),
            })
          : t('nav.myShifts')}
      </h1>
      <Late of={read} />
      {read.data && !next && <p className="lead quiet">{t('roster.noShifts')}</p>}
      <Figures
        of={[
          { word: t('roster.adherenceToday'), figure: share(today && adherenceOf([today])) },
          { word: t('roster.adherenceMonth'), figure: share(month && adherenceOf([month])) },
          { word: t('roster.conformanceMonth'), figure: share(conformanceOf(month)) },
        ]}
      />
      <div className="columns-2">
        <section>
          <h2>{t('roster.shifts')}</h2>
          <ul className="lines">
            {read.data?.shifts.map((it) => (
              <li key={it.fromMs} className="heading">
                <div>
                  <b>{weekday(it.fromMs)}</b> {times(it)}
                  <p className="quiet small">{activitiesOf(it).map(activity).join(', ')}</p>
                </div>
                {Number(it.fromMs) > now && (
                  <Action
                    title={t('roster.swap')}
                    about={weekday(it.fromMs)}
                    effect={t('roster.swapEffect')}
                    signed={false}
                    act={(_, fields) =>
                      change(requestSwap(it, ...(String(fields.get('option')).split(' ') as [string, string])))
                    }
                  >
                    <SwapOptions shift={it} />
                  </Action>
                )}
              </li>
            ))}
          </ul>
        </section>
        <section>
          <div className="heading">
            <h2>{t('roster.requests')}</h2>
            <Action
              title={t('roster.askLeave')}
              signed={false}
              act={(_, fields) => change(requestLeave(agent, readLeave(fields)))}
            >
              <LeaveFields agent={agent} />
            </Action>
          </div>
          {!read.error && <Late of={leave} />}
          {leave.data && <Balances of={leave.data} />}
          <ul className="lines">
            {read.data?.requests.map((it) => (
              <OwnRequest key={it.requestId} agent={agent} of={it} />
            ))}
          </ul>
          {read.data && <OwnWeeks weeks={read.data.weeks} />}
          {read.data && <OwnPattern patterns={read.data.patterns} now={now} />}
          {read.data && <OwnPreferences agent={agent} preferences={read.data.preferences} />}
          {read.data && <Feed agent={agent} issued={read.data.feedIssued} />}
        </section>
      </div>
    </main>
  );
}

function SwapOptions({ shift }: { shift: Shift }): ReactNode {
  const t = useText();
  const { weekday } = useFormats();
  const { span } = useRosterFormats();
  const read = useQuery(swapOptionsQuery(shift));
  return (
    <>
      <label>
        {t('roster.colleague')}
        <select name="option" required>
          {read.data?.options.map((it) => (
            <option key={`${it.agentId} ${it.fromMs}`} value={`${it.agentId} ${it.fromMs}`}>
              {it.fromMs === '0'
                ? t('roster.takesOnly', { name: it.name })
                : `${it.name}, ${weekday(it.fromMs)} ${span(it)}`}
            </option>
          ))}
        </select>
      </label>
      <Late of={read} />
      {read.data?.options.length === 0 && <p className="quiet">{t('roster.noOptions')}</p>}
    </>
  );
}

function OwnRequest({ agent, of }: { agent: string; of: ShiftRequest }): ReactNode {
  const t = useText();
  const { hours } = useRosterFormats();
  const change = useRosterChange();
  const answer = useMutation({
    mutationFn: (accepted: boolean) => change(answerRequest(agent, of.requestId, accepted)),
  });
  const status = wordOf(of.status, 'REQUEST_STATUS');
  const asked = of.kind === 'SHIFT_REQUEST_KIND_OFFER' || of.colleague?.agentId === agent;
  return (
    <li>
      <RequestText of={of} />
      {of.overtimeMs !== '0' && (
        <p className="small">
          {t('roster.ownOvertime', { kind: wordOf(of.kind, 'SHIFT_REQUEST_KIND'), hours: hours(of.overtimeMs) })}
        </p>
      )}
      <div className="acts">
        <span className="quiet small">{t('roster.status', { status })}</span>
        {asked && status === 'requested' && (
          <button type="button" className="main" onClick={() => answer.mutate(true)}>
            {t('roster.accept')}
          </button>
        )}
        {['requested', 'accepted'].includes(status) && (
          <button type="button" onClick={() => answer.mutate(false)}>
            {t(asked ? 'roster.decline' : 'roster.withdraw')}
          </button>
        )}
      </div>
      <Failed of={answer} />
    </li>
  );
}

function Feed({ agent, issued }: { agent: string; issued: boolean }): ReactNode {
  const t = useText();
  const change = useRosterChange();
  const feed = useMutation({ mutationFn: (revoked: boolean) => change(changeFeed(agent, revoked)) });
  return (
    <section>
      <h2>{t('roster.feed')}</h2>
      <p className="quiet">{t('roster.feedText')}</p>
      {feed.data?.path && (
        <p>
          <code className="token">{location.origin + feed.data.path}</code>
        </p>
      )}
      <div className="acts">
        <button type="button" onClick={() => feed.mutate(false)}>
          {t(issued ? 'roster.feedReplace' : 'roster.feedIssue')}
        </button>
        {issued && (
          <button type="button" onClick={() => feed.mutate(true)}>
            {t('roster.feedRevoke')}
          </button>
        )}
      </div>
      <Failed of={feed} />
    </section>
  );
}
