import '../staff/staff.css';
import './schedule.css';

import { startOfMonth, startOfWeek, type CalendarDate } from '@internationalized/date';
import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, type ReactNode } from 'react';

import { staffGroupsQuery } from '../../api/reports/forecast';
import { skillShortfallsQuery, weekQuery, type Week } from '../../api/rosters';
import { useNow } from '../../app/now';
import { SettingsLink } from '../../app/routes/SettingsLink';
import { useMayPlanGroups } from '../../app/session';
import { useTitle } from '../../app/title';
import { dateOf, dayOf } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { AdherenceNow } from './AdherenceNow';
import { CoverChart } from './CoverChart';
import { CoverOffer } from './CoverOffer';
import { DayShifts } from './DayShifts';
import { dayAt, midnight } from './figures';
import { useMissesText } from './patterns/missesText';
import { Requests } from './Requests';
import { ExpectedMiss } from './skills/ExpectedMiss';
import { SkillChoice } from './skills/SkillChoice';
import { skillWithQueue, withAgentsOf } from './skills/skills';
import { Verdict } from './Verdict';

// Most visits only read.
const DraftActions = lazy(() => import('./DraftActions').then((it) => ({ default: it.DraftActions })));
const LeaveMonth = lazy(() => import('./leave/LeaveMonth').then((it) => ({ default: it.LeaveMonth })));
const WeekGrid = lazy(() => import('./WeekGrid').then((it) => ({ default: it.WeekGrid })));

/** A staff group's week: agents needed and scheduled, the shifts, and beside them adherence and requests. */
export function Schedule(): ReactNode {
  const t = useText();
  const search = useSearch({ from: '/operator/schedule' });
  const leaveShown = useMayPlanGroups() && search.view === 'leave';
  useTitle(t(leaveShown ? 'leave.calendar' : 'nav.schedule'));
  const navigate = useNavigate({ from: '/schedule' });
  const now = useNow(30_000);
  const groups = useQuery(staffGroupsQuery);
  const all = groups.data?.staffGroups;
  const group = all?.find((it) => it.staffGroupId === search.group) ?? all?.[0];
  if (!groups.data || !group) {
    return (
      <main id="main" className="page">
        <h1>{t('nav.schedule')}</h1>
        <Late of={groups} />
        {all && (
          <p className="lead quiet">
            {t('roster.noGroups')} <SettingsLink to="planning">{t('setup.groups.add')}</SettingsLink>
          </p>
        )}
      </main>
    );
  }
  const date = dateOf(search.week) ?? dayOf(now, groups.data.timeZone);
  const monday = startOfWeek(date, 'en-GB');
  const week = { staff_group_id: group.staffGroupId, week: monday.toString() };
  const step = (weeks: number) =>
    void navigate({ search: (it) => ({ ...it, week: monday.add({ weeks }).toString() }) });
  const groupChoice = (
    <select
      aria-label={t('roster.group')}
      value={group.staffGroupId}
      onChange={(event) => void navigate({ search: (it) => ({ ...it, group: event.target.value, skill: undefined }) })}
    >
      {all?.map((it) => (
        <option key={it.staffGroupId} value={it.staffGroupId}>
          {t('roster.groupName', { name: it.name, clients: it.companyIds.length, queues: it.queueIds.length })}
        </option>
      ))}
    </select>
  );
  if (leaveShown) {
    return (
      <LeavePage group={group.staffGroupId} first={dateOf(`${search.month}-01`) ?? startOfMonth(date)}>
        {groupChoice}
      </LeavePage>
    );
  }
  return (
    <WeekPage week={week} now={now}>
      {groupChoice}
      <button type="button" aria-label={t('roster.previous')} onClick={() => step(-1)}>
        ‹
      </button>
      <button type="button" aria-label={t('roster.next')} onClick={() => step(1)}>
        ›
      </button>
    </WeekPage>
  );
}

/** The leave calendar of the month that begins with `first`, and beside it the requests to decide. */
function LeavePage({ group, first, children }: { group: string; first: CalendarDate; children: ReactNode }): ReactNode {
  const t = useText();
  const { month } = useFormats();
  const search = useSearch({ from: '/operator/schedule' });
  const navigate = useNavigate({ from: '/schedule' });
  const monthAfter = (months: number) => first.add({ months }).toString().slice(0, 7);
  const step = (months: number) => void navigate({ search: (it) => ({ ...it, month: monthAfter(months) }) });
  return (
    <div className="split schedule">
      <main id="main" className="pane">
        <div className="heading">
          <div className="acts">
            {children}
            <button type="button" aria-label={t('leave.previousMonth')} onClick={() => step(-1)}>
              ‹
            </button>
            <button type="button" aria-label={t('leave.nextMonth')} onClick={() => step(1)}>
              ›
            </button>
          </div>
          <Link to="/schedule" search={{ ...search, view: undefined, month: undefined }}>
            {t('leave.showShifts')}
          </Link>
        </div>
        <h1>
          {t('leave.calendar')}: {month(monthAfter(0))}
        </h1>
        <Suspense>
          <LeaveMonth group={group} first={first} />
        </Suspense>
      </main>
      <aside className="moving pane" aria-label={t('roster.requests')}>
        <Requests group={group} />
      </aside>
    </div>
  );
}

function WeekPage({ week, now, children }: { week: Week; now: number; children: ReactNode }): ReactNode {
  const t = useText();
  const { day: dayText } = useFormats();
  const search = useSearch({ from: '/operator/schedule' });
  const plans = useMayPlanGroups();
  const misses = useMissesText();
  const editing = plans && search.view === 'edit';
  const read = useQuery(weekQuery(week, !editing));
  const roster = read.data;
  const chosen = /^[0-6]$/.test(search.day ?? '') ? Number(search.day) : undefined;
  const day = chosen ?? Math.max(0, roster ? dayAt(roster, now) : 0);
  // The server refuses a queue of another group, so it is asked only about a skill that it has listed.
  const skill = roster && skillWithQueue(roster, search.skill);
  const ofSkill = useQuery(skillShortfallsQuery(week, !editing, roster, skill));
  const worst = editing ? undefined : (ofSkill.data ?? roster)?.shortfalls[0];
  return (
    <div className="split schedule">
      <main id="main" className="pane">
        <div className="heading">
          <div className="acts">
            {children}
            {roster && (
              <>
                <b>{t('roster.week', { from: dayText(midnight(roster, 0)), to: dayText(midnight(roster, 6)) })}</b>
                <span className="quiet small">
                  {roster.drafted
                    ? t('roster.draft')
                    : roster.publishedAtMs === '0'
                      ? t('roster.unpublished')
                      : t('roster.published', { day: dayText(roster.publishedAtMs) })}
                </span>
              </>
            )}
          </div>
          <div className="acts">
            {plans && (
              <Link to="/schedule" search={{ ...search, view: 'leave' }}>
                {t('leave.calendar')}
              </Link>
            )}
            {plans && (
              <Link to="/schedule" search={{ ...search, view: editing ? undefined : 'edit' }}>
                {t(editing ? 'roster.view' : 'roster.edit')}
              </Link>
            )}
          </div>
        </div>
        {roster ? <Verdict roster={roster} of={ofSkill.data ?? roster} /> : <h1>{t('nav.schedule')}</h1>}
        <Late of={read.error ? read : ofSkill} />
        {roster && (
          <Suspense>
            {editing && (
              <DraftActions
                key={`${week.staff_group_id} ${week.week}`}
                week={week}
                roster={roster}
                misses={misses(roster.fits)}
              />
            )}
            <ExpectedMiss week={week} roster={roster} />
            <SkillChoice roster={roster} chosen={skill} now={now} />
            <CoverChart week={week} roster={roster} skill={skill} day={day} now={now} />
            {editing ? (
              <WeekGrid week={week} roster={withAgentsOf(roster, skill)} groupAgents={roster.agents} />
            ) : (
              <DayShifts week={week} roster={withAgentsOf(roster, skill)} day={day} now={now} />
            )}
          </Suspense>
        )}
      </main>
      <aside className="moving pane" aria-label={t('roster.aside')}>
        <AdherenceNow group={week.staff_group_id} />
        {worst && roster?.publishedAtMs !== '0' && (
          <CoverOffer
            key={`${week.staff_group_id} ${worst.fromMs} ${worst.queueIds.join()}`}
            group={week.staff_group_id}
            of={worst}
          />
        )}
        <Requests group={week.staff_group_id} />
      </aside>
    </div>
  );
}
