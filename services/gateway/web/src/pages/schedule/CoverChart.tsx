import { parseDate } from '@internationalized/date';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { levelsQuery, volumesQuery, type Roster, type Week } from '../../api/rosters';
import { QUARTER_MS } from '../../format/time';
import { useMayPlanGroups } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { DAYS, dayAt, midnight, quartersOf } from './figures';

const steps = (counts: number[]) => counts.map((count, at) => `V${-count}H${at + 1}`).join('');

/** Agents needed and scheduled in each quarter-hour, with each day's volume and expected service level. */
export function CoverChart(props: { week: Week; roster: Roster; day: number; now: number }): ReactNode {
  const { week, roster, now } = props;
  const t = useText();
  const { shortDay, number, shortPercent } = useFormats();
  const disabled = useMayPlanGroups() ? {} : { enabled: false };
  const volumes = useQuery({ ...volumesQuery(week), ...disabled }).data?.days;
  const levels = useQuery({ ...levelsQuery(week, roster), ...disabled }).data;
  const top = Math.max(1, ...roster.neededCount, ...roster.scheduledCount);
  return (
    <section aria-label={t('roster.cover')}>
      <p className="key small">
        <span>
          <i className="mark-line" />
          {t('roster.needed')}
        </span>
        <span>
          <i className="mark-queue" />
          {t('roster.scheduled')}
        </span>
        <span>
          <i className="mark-out" />
          {t('roster.shortKey')}
        </span>
        <span>{t('roster.scale', { count: top })}</span>
      </p>
      <ol className="cover-days">
        {DAYS.map((day) => {
          const [needed, scheduled] = [
            quartersOf(roster, roster.neededCount, day),
            quartersOf(roster, roster.scheduledCount, day),
          ];
          const short = scheduled.map((count, at) => Math.max(0, (needed[at] ?? 0) - count));
          const date = parseDate(roster.week).add({ days: day }).toString();
          const volume = volumes?.find((it) => it.date === date);
          const level = levels?.find((it) => it.date === date)?.serviceLevelBasisPoints;
          const nowAt = (now - midnight(roster, day)) / QUARTER_MS;
          const hours = Math.round(scheduled.reduce((sum, it) => sum + it, 0) / 4);
          return (
            <li key={day} className={day === props.day ? 'chosen' : undefined}>
              <svg
                viewBox={`0 ${-top * 1.05} ${scheduled.length} ${top * 1.05}`}
                preserveAspectRatio="none"
                role="img"
                aria-label={t('roster.dayCover', { most: Math.max(0, ...scheduled), short: Math.max(0, ...short) })}
              >
                <path className="fill-kept-soft" d={`M0 0${steps(scheduled)}V0Z`} />
                <path
                  className="fill-missed"
                  d={short.map((count, at) => (count ? `M${at} ${-(needed[at] ?? 0)}h1v${count}h-1Z` : '')).join('')}
                />
                <path className="need" d={`M0 0${steps(needed)}`} />
                {dayAt(roster, now) === day && <path className="instant" d={`M${nowAt} 0V${-top * 1.05}`} />}
              </svg>
              <Link from="/schedule" to="/schedule" search={(it) => ({ ...it, day: String(day) })}>
                {shortDay(midnight(roster, day))}
              </Link>
              {volume && (
                <span>
                  {volume.forecastHundredths === '0'
                    ? '–'
                    : t('roster.dayForecast', { count: number(Math.round(Number(volume.forecastHundredths) / 100)) })}
                </span>
              )}
              {volume && (
                <span>{nowAt < 0 ? '–' : t('roster.dayOffered', { count: number(volume.offeredCount) })}</span>
              )}
              <span>{t('roster.dayHours', { hours: number(hours) })}</span>
              {/* A day without shifts is played with the agents needed. */}
              {level !== undefined && hours > 0 && (
                <b>{t('roster.dayLevel', { level: shortPercent(Math.round(level / 100) / 100) })}</b>
              )}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
