import { parseDate, type CalendarDate } from '@internationalized/date';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { decideRequest, useRosterChange, type ShiftRequest } from '../../../api/rosters';
import { leaveCalendarQuery, type LeaveDay } from '../../../api/workforce/leave';
import { compareNames, matcher } from '../../../format/text';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { DAYS, wordOf } from '../figures';
import { weekdayOf } from '../patterns/cycle';
import { BalanceTable } from './BalanceTable';
import { useLeaveText } from './leaveText';

const ROW_COUNT = 100;

/** A staff group's leave in the month of `first`: by day against the quota, by agent, and the year's balances. */
export function LeaveMonth({ group, first }: { group: string; first: CalendarDate }): ReactNode {
  const t = useText();
  const name = useNames();
  const read = useQuery(leaveCalendarQuery(group, first.toString().slice(0, 7)));
  const [sought, setSought] = useState('');
  if (!read.data) return <Late of={read} />;
  const byAgent = <Row extends { agentId: string }>(rows: Row[]) =>
    rows
      .filter((it) => matcher(sought)(name(it.agentId)))
      .toSorted((one, other) => compareNames(name(one.agentId), name(other.agentId)));
  const [leave, balances] = [byAgent(read.data.leave), byAgent(read.data.balances)];
  const more = (rows: unknown[]) =>
    rows.length > ROW_COUNT && <p className="quiet">{t('roster.more', { count: rows.length - ROW_COUNT })}</p>;
  return (
    <>
      <Late of={read} />
      <section>
        <p className="quiet small">{t('leave.calendarNote')}</p>
        <Days days={read.data.days} />
      </section>
      <section>
        <div className="heading">
          <h2>{t('leave.byAgent')}</h2>
          <input
            type="search"
            aria-label={t('roster.find')}
            placeholder={t('roster.find')}
            value={sought}
            onChange={({ target }) => setSought(target.value)}
          />
        </div>
        {read.data.leave.length === 0 && <p className="quiet">{t('leave.none')}</p>}
        <ul className="lines" aria-label={t('leave.byAgent')}>
          {leave.slice(0, ROW_COUNT).map((it) => (
            <LeaveLine key={it.requestId} of={it} />
          ))}
        </ul>
        {more(leave)}
      </section>
      {read.data.balances.length > 0 && (
        <section>
          <BalanceTable balances={balances.slice(0, ROW_COUNT)} types={read.data.leaveTypes} year={first.year} />
          {more(balances)}
        </section>
      )}
    </>
  );
}

function Days({ days }: { days: LeaveDay[] }): ReactNode {
  const t = useText();
  const { weekdayName } = useFormats();
  const offset = days[0] ? weekdayOf(parseDate(days[0].date)) : 0;
  const weeks = Array.from({ length: Math.ceil((offset + days.length) / DAYS.length) }, (_, nth) => nth);
  return (
    <table className="leave-days" aria-label={t('leave.calendar')}>
      <thead>
        <tr>
          {DAYS.map((day) => (
            <th key={day} scope="col">
              {weekdayName(day + 1, 'short')}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {weeks.map((week) => (
          <tr key={week}>
            {DAYS.map((day) => (
              <Day key={day} of={days[week * DAYS.length + day - offset]} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Day({ of }: { of: LeaveDay | undefined }): ReactNode {
  const t = useText();
  if (!of) return <td />;
  const [approved, requested, quota] = [of.approvedHundredths / 100, of.requestedHundredths / 100, of.quotaCount];
  const state = quota === undefined || approved < quota ? undefined : approved > quota ? 'over' : 'full';
  return (
    <td className={state}>
      <time dateTime={of.date}>{parseDate(of.date).day}</time>{' '}
      {(quota !== undefined || approved > 0) && (
        <span className={approved > 0 ? 'taken' : 'quiet'}>
          {t('leave.dayApproved', { approved, quota: quota ?? 'none' })}
        </span>
      )}{' '}
      {state && <span className="state">{t('leave.dayState', { state })}</span>}{' '}
      {requested > 0 && (
        <span>
          {t('leave.dayRequested', { requested })} <span className="state">{t('leave.dayRequestedWord')}</span>
        </span>
      )}
    </td>
  );
}

function LeaveLine({ of }: { of: ShiftRequest }): ReactNode {
  const t = useText();
  const text = useLeaveText();
  const change = useRosterChange();
  return (
    <li className="heading">
      <p>
        <b>{of.agentName}</b> {text.type(of)}, {text.period(of)}{' '}
        <span className="quiet small">{t('roster.status', { status: wordOf(of.status, 'REQUEST_STATUS') })}</span>
      </p>
      {of.status === 'REQUEST_STATUS_APPROVED' && (
        <Action
          title={t('leave.cancel')}
          about={`${of.agentName}, ${text.period(of)}`}
          effect={t('leave.cancelEffect')}
          signed={false}
          act={() => change(decideRequest(of, { approved: false }))}
        />
      )}
    </li>
  );
}
