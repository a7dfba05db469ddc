import { parseDate } from '@internationalized/date';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { levelsQuery, volumesQuery, type Roster, type SkillCover, type Week } from '../../api/rosters';
import { QUARTER_MS } from '../../format/time';
import { useMayPlanGroups } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { DAYS, dayAt, midnight, quartersOf } from './figures';
import { coverOf, skillsOf } from './skills/skills';

const steps = (counts: number[]) => counts.map((count, at) => `V${-count}H${at + 1}`).join('');

interface Props {
  week: Week;
  roster: Roster;
  /** The whole group without it. */
  skill: SkillCover | undefined;
  day: number;
  now: number;
}

/** Agents needed and scheduled in each quarter-hour, with each day's volume and expected service level. */
export function CoverChart(props: Props): ReactNode {
  const { week, roster, skill, now } = props;
  const t = useText();
  const { shortDay, number, shortPercent } = useFormats();
  const disabled = useMayPlanGroups() ? {} : { enabled: false };
  const volumes = useQuery({ ...volumesQuery(week), ...disabled }).data?.days;
  const played = useQuery({ ...levelsQuery(week, roster), ...disabled }).data;
  // Queues of backlog are not played, so the two lists of a skill's queues can differ.
  const ofSkill = played?.skills.find((it) => it.queueIds.some((id) => skill?.queueIds.includes(id)));
  const levels = (skill ? ofSkill : played)?.days;
  const cover = coverOf(roster, skill);
  const top = Math.max(1, ...cover.needed, ...cover.scheduled.map((count, at) => count + (cover.missing[at] ?? 0)));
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
          const needed = quartersOf(roster, cover.needed, day);
          const scheduled = quartersOf(roster, cover.scheduled, day);
          const short = quartersOf(roster, cover.missing, day);
          const rostered = quartersOf(roster, roster.scheduledCount, day).some(Boolean);
          const date = parseDate(roster.week).add({ days: day }).toString();
          // The volumes are those of the whole group.
          const volume = skill ? undefined : volumes?.find((it) => it.date === date);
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
                  className={skillsOf(roster).length > 0 ? 'fill-missed outlined' : 'fill-missed'}
                  d={short
                    .map((count, at) => (count ? `M${at} ${-(scheduled[at] ?? 0)}h1v${-count}h-1Z` : ''))
                    .join('')}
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
              {level !== undefined && rostered && (
                <b className={level < (ofSkill?.targetBasisPoints ?? 0) ? 'short missed' : undefined}>
                  {t('roster.dayLevel', { level: shortPercent(Math.round(level / 100) / 100) })}
                </b>
              )}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
