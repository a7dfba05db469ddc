import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { adherenceQuery, type Roster, type Shift, type Week } from '../../api/rosters';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Excuse } from './AdherenceNow';
import { AgentSkills } from './skills/AgentSkills';
import {
  adherenceOf,
  conformanceOf,
  dayAt,
  groupShifts,
  HOUR_MS,
  midnight,
  ongoing,
  onLeave,
  useRosterFormats,
  wordOf,
} from './figures';
import { ShiftBar } from './ShiftBar';
import { useShiftText } from './shiftParts';

const ROW_COUNT = 50;
/** The key has these only on a day that has them, so that it fits one line on most days. */
const RARE_MARKS = ['meeting', 'coaching', 'leave'];

/** The published shifts of one day and how they were kept; agents who are out of adherence come first. */
export function DayShifts(props: { week: Week; roster: Roster; day: number; now: number }): ReactNode {
  const { roster, day, now } = props;
  const t = useText();
  const name = useNames();
  const { time, weekday, weekdayName } = useFormats();
  const { share } = useRosterFormats();
  const { times } = useShiftText();
  const [count, setCount] = useState(ROW_COUNT);
  const [begins, ends] = [midnight(roster, day), midnight(roster, day + 1)];
  const period = ends <= now ? { fromMs: String(begins), toMs: String(ends) } : {};
  const read = useQuery({
    ...adherenceQuery({ staffGroupId: props.week.staff_group_id, ...period }),
    enabled: begins <= now,
  });
  const judged = new Map(begins <= now ? read.data?.agents.map((it) => [it.agentId, it]) : []);
  const shifts = roster.shifts.filter((it) => Number(it.fromMs) < ends && begins < Number(it.toMs));
  if (shifts.length === 0) return null;
  const out = (agent: string) => Number(Boolean(ongoing(judged.get(agent))));
  const rows = [
    ...groupShifts(
      shifts.toSorted((one, other) => Number(one.fromMs) - Number(other.fromMs)),
      (it) => it.agentId,
    ),
  ].toSorted(([one], [other]) => out(other) - out(one));
  const hourOf = (ms: number, round: (hours: number) => number) => begins + round((ms - begins) / HOUR_MS) * HOUR_MS;
  const from = hourOf(Math.max(begins, Math.min(...shifts.map((it) => Number(it.fromMs)))), Math.floor);
  const to = hourOf(Math.min(ends, Math.max(...shifts.map((it) => Number(it.toMs)))), Math.ceil);
  const ticks = Array.from({ length: Math.ceil((to - from) / HOUR_MS / 3) }, (_, nth) => from + nth * 3 * HOUR_MS);
  // Monday is day 0 here and weekday 1, so `day` is the weekday before.
  const label = (it: Shift) => (Number(it.fromMs) < begins ? `${weekdayName(day, 'short')} ${times(it)}` : times(it));
  const kinds = new Set(shifts.flatMap((it) => it.activities).map((it) => wordOf(it.kind, 'PLANNED_KIND')));
  return (
    <section>
      <div className="heading">
        <h2>{dayAt(roster, now) === day ? t('roster.shiftsToday') : t('roster.shiftsOn', { day: weekday(begins) })}</h2>
        <p className="key small">
          {['queue', 'break', 'training', ...RARE_MARKS.filter((it) => kinds.has(it)), 'line', 'out'].map((mark) => (
            <span key={mark}>
              <i className={`mark-${mark}`} />
              {t('roster.mark', { mark })}
            </span>
          ))}
        </p>
      </div>
      <Late of={read} />
      <table className="roster-table">
        <thead>
          <tr>
            <th scope="col">{t('column.agent')}</th>
            <th scope="col">{t('roster.shift')}</th>
            <td className="time-line">
              <svg aria-hidden="true">
                {ticks.map((ms) => (
                  <text key={ms} x={`${((ms - from) / (to - from)) * 100}%`} y={14}>
                    {time(ms)}
                  </text>
                ))}
              </svg>
            </td>
            <th scope="col">{t('roster.adherence')}</th>
            <th scope="col" className="detail">
              {t('roster.conformance')}
            </th>
            <td className="detail" />
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, count).map(([agent, own]) => {
            const it = judged.get(agent);
            const open = it?.exceptions.filter((exception) => !exception.excused) ?? [];
            return (
              <tr key={agent}>
                <th scope="row">
                  {name(agent)}
                  <AgentSkills roster={roster} agentId={agent} />
                </th>
                <td className="shift-times">
                  {own.map(label).join(', ').replaceAll(', ', ',\n')}{' '}
                  {onLeave(roster, agent, day) && <span className="cell-note quiet">{t('roster.onLeave')}</span>}
                </td>
                <td className="time-line">
                  <ShiftBar
                    {...{ from, to }}
                    shifts={own}
                    judged={
                      it && {
                        until: Number(read.data?.untilMs),
                        plannedMs: Number(it.plannedMs),
                        exceptions: it.exceptions,
                      }
                    }
                  />
                </td>
                <td>
                  {share(it && adherenceOf([it]))}
                  {it && it.excusedMs !== '0' && (
                    <div className="quiet"> {t('roster.unexcused', { share: share(adherenceOf([it], false)) })}</div>
                  )}
                  {out(agent) > 0 && <span className="outcome lost missed"> {t('roster.outNow')}</span>}
                </td>
                <td className="detail">{share(conformanceOf(it))}</td>
                <td className="detail">{open.length > 0 && <Excuse agent={agent} of={open} />}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {rows.length > count && (
        <button type="button" onClick={() => setCount(rows.length)}>
          {t('roster.showAll', { count: rows.length })}
        </button>
      )}
      {read.data && (
        <p className="quiet small">{t('roster.counting', { seconds: Number(read.data.toleranceMs) / 1000 })}</p>
      )}
    </section>
  );
}
