/** The named periods of reports and lists, which move with the date. */

import type { CalendarDate } from '@internationalized/date';

import { dayOf } from './time';

export const span = (from: CalendarDate, to: CalendarDate) => ({ from: from.toString(), to: to.toString() });

export function presets(
  zone: string,
  now: number,
): { id: 'today' | 'yesterday' | 'week' | 'month' | 'lastMonth'; from: string; to: string }[] {
  const today = dayOf(now, zone);
  const first = today.set({ day: 1 });
  const yesterday = today.subtract({ days: 1 });
  return [
    { id: 'today', ...span(today, today) },
    { id: 'yesterday', ...span(yesterday, yesterday) },
    { id: 'week', ...span(today.subtract({ days: 6 }), today) },
    { id: 'month', ...span(first, today) },
    { id: 'lastMonth', ...span(first.subtract({ months: 1 }), first.subtract({ days: 1 })) },
  ];
}
