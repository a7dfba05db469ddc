/** The month whose terms the overview judges, in the operator's time zone. */

import { startOfMonth, type CalendarDate } from '@internationalized/date';

import { dateOf, dayOf, startOfDay } from '../../../format/time';
import type { Span } from '../../../report/contacts/seconds';

export interface JudgedMonth extends Span {
  first: CalendarDate;
  /** Whether it is over. */
  past: boolean;
}

/** `YYYY-MM`. */
export const monthText = (day: CalendarDate): string => day.toString().slice(0, 7);

/** The month that an address names; the running one when it names none, nonsense or the future. */
export function judgedMonth(asked: string | undefined, zone: string, now: number): JudgedMonth {
  const running = startOfMonth(dayOf(now, zone));
  const named = dateOf(`${asked}-01`);
  const first = named && named.compare(running) < 0 ? named : running;
  const [from, to] = [startOfDay(first, zone), startOfDay(first.add({ months: 1 }), zone)];
  return { first, from, to, past: first !== running };
}

/** “December”, with the year unless it is that of `now`. */
export function monthName(first: CalendarDate, locale: string, now: number): string {
  const year = first.year === new Date(now).getFullYear() ? undefined : 'numeric';
  const name = new Intl.DateTimeFormat(locale, { month: 'long', year, timeZone: 'UTC' }).format(first.toDate('UTC'));
  return name.charAt(0).toLocaleUpperCase() + name.slice(1);
}
