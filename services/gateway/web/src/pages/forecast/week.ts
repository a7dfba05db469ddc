/** The figures and lines of a week's forecast. */

import type { ForecastDay } from '../../api/reports/forecast';

const HOUR_QUARTERS = 4;

/** Hundredths of contacts as whole ones. */
export const whole = (hundredths: string | undefined): number => Math.round(Number(hundredths ?? 0) / 100);

/** The change that a season's factor makes, in whole per cent; zero when it is unknown, or below 2 %. */
export function seasonPercent(basisPoints: number): number {
  const change = basisPoints - 10_000;
  return basisPoints === 0 || Math.abs(change) < 200 ? 0 : Math.round(change / 100);
}

/** The quarter-hours of the whole hours in which any day has contacts, as a start and an end. */
export function busySpan(days: ForecastDay[]): [number, number] {
  const busy = days.flatMap((day) =>
    day.intervals.flatMap((it, nth) =>
      Math.max(Number(it.forecastHundredths), Number(it.clientForecastHundredths ?? 0)) >= 10 ||
      Number(it.offeredCount ?? 0) > 0
        ? [nth]
        : [],
    ),
  );
  if (busy.length === 0) return [0, 24 * HOUR_QUARTERS];
  const [first, last] = [Math.min(...busy), Math.max(...busy)];
  return [first - (first % HOUR_QUARTERS), last - (last % HOUR_QUARTERS) + HOUR_QUARTERS];
}

/** An SVG path with a step of width 1 for each height. It has a gap where a height is missing. */
export const steps = (heights: (number | undefined)[]): string =>
  heights
    .map((y, x) => (y === undefined ? '' : `${heights[x - 1] === undefined ? `M${x} ` : 'V'}${y.toFixed(1)}h1`))
    .join('');

/** An SVG path of the area between two heights at each step. */
export const band = (spans: [number, number][]): string =>
  spans.map(([low, high], x) => `M${x} ${low.toFixed(1)}h1V${high.toFixed(1)}h-1z`).join('');

/** `09:30` in minutes after midnight; zero when it is empty. */
export function minuteOf(time: string): number {
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  return hours * 60 + minutes;
}
