/** The period that a report's address names, by the zone's calendar. Nonsense in an address means the default. */

import type { CalendarDate } from '@internationalized/date';

import { presets, span } from '../../../format/presets';
import { dateOf, dayOf, startOfDay, STEPS, type Step } from '../../../format/time';

const DAYS_MAX = 400;
const DEFAULT_DAYS = 7;
/** The longest period that a step is drawn for, in days. */
const FITS: Record<Step, number> = { quarter: 14, hour: 62, day: DAYS_MAX, week: DAYS_MAX, month: DAYS_MAX };

export interface Period {
  from: CalendarDate;
  /** The last day of it. */
  to: CalendarDate;
  step: Step;
  /** The steps that it can be shown by. */
  steps: readonly Step[];
  fromMs: number;
  /** Where the day after the last begins. */
  toMs: number;
}

/** What a report's address holds. */
export interface ReportSearch {
  from?: string | undefined;
  to?: string | undefined;
  /** One of `presets`, which moves with the date. `from` and `to` take precedence. */
  period?: string | undefined;
  channel?: string | undefined;
  /** A step of the calendar, or `queue` or `agent`. */
  step?: string | undefined;
  queue?: string | undefined;
  agent?: string | undefined;
  /** The day whose state of knowledge is wanted. */
  asof?: string | undefined;
}

/** The end of the day whose state is wanted; absent for what is known now. */
export function asOfMs(text: string | undefined, zone: string): number | undefined {
  const day = dateOf(text);
  return day ? startOfDay(day.add({ days: 1 }), zone) - 1 : undefined;
}

export function periodOf(search: ReportSearch, zone: string, now: number): Period {
  const today = dayOf(now, zone);
  const named = (!search.from && !search.to && presets(zone, now).find((it) => it.id === search.period)) || search;
  const to = dateOf(named.to) ?? today;
  const wanted = dateOf(named.from) ?? to.subtract({ days: DEFAULT_DAYS - 1 });
  const earliest = to.subtract({ days: DAYS_MAX - 1 });
  const from = wanted.compare(to) > 0 ? to : wanted.compare(earliest) < 0 ? earliest : wanted;
  const days = to.compare(from) + 1;
  const steps = STEPS.filter((it) => days <= FITS[it]);
  return {
    from,
    to,
    step: steps.find((it) => it === search.step) ?? (days === 1 ? 'hour' : 'day'),
    steps,
    fromMs: startOfDay(from, zone),
    toMs: startOfDay(to.add({ days: 1 }), zone),
  };
}

/** Whether a period is exactly one calendar month. */
export const isMonth = ({ from, to }: Period): boolean =>
  from.day === 1 && to.add({ days: 1 }).compare(from.add({ months: 1 })) === 0;

/** The month before a month; otherwise as many days, ending the day before. */
export function periodBefore(period: Period, zone: string): Period {
  const { from, to } = period;
  const first = from.subtract(isMonth(period) ? { months: 1 } : { days: to.compare(from) + 1 });
  return periodOf(span(first, from.subtract({ days: 1 })), zone, period.fromMs);
}
