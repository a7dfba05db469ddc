import type { ReactNode } from 'react';

import type { ForecastDay } from '../../api/reports/forecast';
import { linear, type Scale } from '../../charts/scale';
import { QUARTER_MS } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { band, busySpan, seasonPercent, steps, whole } from './week';

const HEIGHT = 160;
const LINES = ['expected', 'client', 'updated', 'offered'] as const;

/** Seven days on one scale: the forecast in its range, the client's own, today's update, and the contacts that were offered. */
export function WeekChart({ days, now }: { days: ForecastDay[]; now: number }): ReactNode {
  const t = useText();
  const { time } = useFormats();
  const span = busySpan(days);
  const highs = days.flatMap((day) =>
    day.intervals.map((it) =>
      Math.max(
        whole(it.highHundredths),
        whole(it.clientForecastHundredths),
        whole(it.updatedHundredths),
        Number(it.offeredCount ?? 0),
      ),
    ),
  );
  const y = linear([0, Math.max(4, ...highs)], [HEIGHT, 12]);
  const withClient = days.some((day) => day.intervals.some((it) => it.clientForecastHundredths !== undefined));
  const start = Number(days[0]?.intervals[0]?.fromMs ?? now);
  return (
    <>
      <div className="heading">
        <p className="key small">
          {LINES.filter((line) => withClient || line !== 'client').map((line) => (
            <span key={line}>
              <svg aria-hidden="true">
                <path d="M0 5h10" className={line} />
              </svg>
              {t(`forecast.key.${line}`)}
            </span>
          ))}
          <span>
            <i className="band" />
            {t('forecast.key.range')}
          </span>
        </p>
        <p className="small quiet">
          {t('forecast.eachDay', { from: time(start + span[0] * QUARTER_MS), to: time(start + span[1] * QUARTER_MS) })}
        </p>
      </div>
      <ul className="forecast-week small">
        {days.map((day, nth) => (
          <Day key={day.date} day={day} span={span} y={y} now={now} labelled={nth === 0} />
        ))}
      </ul>
    </>
  );
}

interface DayProps {
  day: ForecastDay;
  span: [number, number];
  y: Scale;
  now: number;
  labelled: boolean;
}

function Day({ day, span, y, now, labelled }: DayProps): ReactNode {
  const t = useText();
  const { number, shortDay, weekdayName } = useFormats();
  const intervals = day.intervals.slice(...span);
  const start = Number(day.intervals[0]?.fromMs);
  const today = start <= now && now < start + day.intervals.length * QUARTER_MS;
  const elapsed = (now - Number(intervals[0]?.fromMs)) / QUARTER_MS / intervals.length;
  const height = (hundredths: string) => y(Number(hundredths) / 100);
  const lines = {
    expected: intervals.map((it) => (day.forecast ? height(it.forecastHundredths) : undefined)),
    client: intervals.map((it) =>
      it.clientForecastHundredths === undefined ? undefined : height(it.clientForecastHundredths),
    ),
    updated: intervals.map((it) => (it.updatedHundredths === undefined ? undefined : height(it.updatedHundredths))),
    offered: intervals.map((it) =>
      Number(it.fromMs) + QUARTER_MS > now ? undefined : y(Number(it.offeredCount ?? 0)),
    ),
  };
  const [forecast, unadjusted] = [whole(day.forecastHundredths), whole(day.unadjustedHundredths)];
  const season = seasonPercent(day.seasonBasisPoints);
  const name = shortDay(start + 12 * 3_600_000);
  return (
    <li className={today ? 'moving' : ''}>
      <svg width="100%" height={HEIGHT} aria-hidden="true">
        {y.ticks(3).map((tick) => (
          <line key={tick} x2="100%" y1={y(tick)} y2={y(tick)} />
        ))}
        <svg viewBox={`0 0 ${intervals.length} ${HEIGHT}`} preserveAspectRatio="none">
          <path
            className="band"
            d={band(intervals.map((it) => [height(it.lowHundredths), height(it.highHundredths)]))}
          />
          {LINES.map((line) => (
            <path key={line} className={line} d={steps(lines[line])} />
          ))}
        </svg>
        {elapsed > 0 && elapsed < 1 && (
          <line className="present" x1={`${elapsed * 100}%`} x2={`${elapsed * 100}%`} y2={HEIGHT} />
        )}
        {labelled &&
          y
            .ticks(3)
            .slice(1)
            .map((tick) => (
              <text key={tick} y={y(tick) - 3}>
                {number(tick)}
              </text>
            ))}
      </svg>
      <b>{today ? t('forecast.today', { day: name }) : name}</b>
      <span>{day.forecast ? t('forecast.day.forecast', { count: number(forecast) }) : t('forecast.day.none')}</span>
      <span className="quiet">
        {day.forecast
          ? t('forecast.day.range', { low: number(whole(day.lowHundredths)), high: number(whole(day.highHundredths)) })
          : '–'}
      </span>
      <span className="quiet">
        {start > now
          ? '–'
          : t(today ? 'forecast.day.soFar' : 'forecast.day.offered', { count: number(day.offeredCount) })}
      </span>
      {day.forecast && (
        <span className="quiet">{t('forecast.day.handle', { seconds: Math.round(Number(day.handleMs) / 1000) })}</span>
      )}
      {day.clientForecastHundredths !== undefined && (
        <span>{t('forecast.day.client', { count: number(whole(day.clientForecastHundredths)) })}</span>
      )}
      {season !== 0 && (
        <span>{t('forecast.day.season', { percent: `${season > 0 ? '+' : '−'}${number(Math.abs(season))}` })}</span>
      )}
      {day.likeWeekday > 0 && <span>{t('forecast.day.like', { weekday: weekdayName(day.likeWeekday, 'short') })}</span>}
      {forecast !== unadjusted && <span>{t('forecast.day.unadjusted', { count: number(unadjusted) })}</span>}
    </li>
  );
}
