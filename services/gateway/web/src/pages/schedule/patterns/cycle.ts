/** A work pattern as the pages show it and a planner types it. */

import { getDayOfWeek, parseDate, type CalendarDate } from '@internationalized/date';

import type { PatternDay, WorkPattern } from '../../../api/workforce/patterns';

export const WEEK_DAY_COUNT = 7;
export const DAY_COUNT_MAX = 91;

export type DayKind = 'any' | 'off' | 'window' | 'fixed';

/** The times are those of an `<input type="time">`. They stay while the kind has none, so that a slip loses nothing. */
export interface CycleDay {
  kind: DayKind;
  start: string;
  end: string;
}

export interface Cycle {
  /** The date on which it starts. */
  from: CalendarDate;
  /** Whole weeks begin on the Monday of the week of `from`, so that another date moves no day. Other cycles begin on `from`. */
  days: CycleDay[];
}

export const ANY_DAY: CycleDay = { kind: 'any', start: '09:00', end: '17:00' };

const KINDS = {
  any: 'PATTERN_DAY_KIND_ANY',
  off: 'PATTERN_DAY_KIND_OFF',
  window: 'PATTERN_DAY_KIND_WINDOW',
  fixed: 'PATTERN_DAY_KIND_FIXED',
} as const;

export const timed = ({ kind }: CycleDay): boolean => kind === 'window' || kind === 'fixed';
export const wholeWeeks = (days: unknown[]): boolean => days.length % WEEK_DAY_COUNT === 0;

/** 0 for Monday. */
export const weekdayOf = (date: CalendarDate): number => getDayOfWeek(date, 'en-GB');

const clockOf = (minute: number) =>
  [Math.floor(minute / 60), minute % 60].map((it) => String(it).padStart(2, '0')).join(':');
export const minuteOf = (clock: string) => Number(clock.slice(0, 2)) * 60 + Number(clock.slice(3, 5));

export function cycleDayOf(day: PatternDay | undefined): CycleDay {
  const kind = (Object.keys(KINDS) as DayKind[]).find((it) => KINDS[it] === day?.kind) ?? 'any';
  const plain = { ...ANY_DAY, kind };
  return day && timed(plain) ? { kind, start: clockOf(day.startMinute), end: clockOf(day.endMinute) } : plain;
}

export const patternDayOf = (day: CycleDay): PatternDay => ({
  kind: KINDS[day.kind],
  startMinute: timed(day) ? minuteOf(day.start) : 0,
  endMinute: timed(day) ? minuteOf(day.end) : 0,
});

/** The days from the one at `index` on, and then those before it. */
function rotated<T>(days: T[], index: number): T[] {
  const first = index % days.length;
  return [...days.slice(first), ...days.slice(0, first)];
}

/** The round of a pattern that holds today, or the first one of a pattern that begins later. The pattern has days. */
export function cycleOf(pattern: WorkPattern, today: CalendarDate): Cycle {
  const [first, since] = [parseDate(pattern.firstDate), parseDate(pattern.sinceDate)];
  const passedCount = Math.max(0, today.compare(first)) % pattern.days.length;
  const from = since.compare(today) > 0 ? since : today.subtract({ days: passedCount });
  const days = rotated(pattern.days.map(cycleDayOf), from.compare(first));
  return { from, days: wholeWeeks(days) ? rotated(days, -weekdayOf(from)) : days };
}

/** What the server takes. */
export const patternOf = ({ from, days }: Cycle): Pick<WorkPattern, 'firstDate' | 'days'> => ({
  firstDate: from.toString(),
  days: rotated(days, wholeWeeks(days) ? weekdayOf(from) : 0).map(patternDayOf),
});

/** The date of a day in the cycle's first round. */
export const dateAt = ({ from, days }: Cycle, index: number): CalendarDate =>
  from.add({ days: index - (wholeWeeks(days) ? weekdayOf(from) : 0) });

/** The indexes of each week's days. Any other cycle is one block. */
export function blocksOf(days: CycleDay[]): number[][] {
  const length = wholeWeeks(days) ? WEEK_DAY_COUNT : days.length;
  return Array.from({ length: days.length / length }, (_, block) =>
    Array.from({ length }, (__, nth) => block * length + nth),
  );
}

export const resized = (days: CycleDay[], length: number): CycleDay[] =>
  Array.from({ length }, (_, index) => days[index] ?? ANY_DAY);

/** Joins equal days in a row. */
export function runsOf(days: CycleDay[]): { first: number; last: number; day: CycleDay }[] {
  const runs: ReturnType<typeof runsOf> = [];
  for (const [index, day] of days.entries()) {
    const run = runs.at(-1);
    if (run?.day.kind === day.kind && run.day.start === day.start && run.day.end === day.end) run.last = index;
    else runs.push({ first: index, last: index, day });
  }
  return runs;
}
