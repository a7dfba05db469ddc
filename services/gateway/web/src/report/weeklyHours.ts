/** Weekly hours, as short as a contract would write them. */

import type { Surcharge } from '../api/billing/contracts';
import type { Formats, useText } from '../i18n/text';

export interface WeeklyHours {
  /** ISO weekdays, 1 for Monday; both inclusive. */
  firstDay: number;
  lastDay: number;
  /** As `00:00–07:00, 20:00–24:00`. */
  times: string;
}

const two = (number: number) => String(number).padStart(2, '0');
const clock = (minute: number) => `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;

/** Consecutive weekdays with the same hours become one entry. */
export function weeklyHours(hours: Surcharge['hours']): WeeklyHours[] {
  const found: WeeklyHours[] = [];
  for (let day = 1; day <= 7; day++) {
    const times = hours
      .filter((it) => it.weekday === day)
      .toSorted((one, other) => one.fromMinute - other.fromMinute)
      .map((it) => `${clock(it.fromMinute)}–${clock(it.toMinute)}`)
      .join(', ');
    const last = found.at(-1);
    if (last?.times === times && last.lastDay === day - 1) last.lastDay = day;
    else if (times) found.push({ firstDay: day, lastDay: day, times });
  }
  return found;
}

/** As “Mon–Fri 09:00–18:00”. */
export function weeklyHoursTexts(
  hours: Surcharge['hours'],
  t: ReturnType<typeof useText>,
  { weekdayName }: Formats,
): string[] {
  return weeklyHours(hours).map(({ firstDay, lastDay, times }) => {
    if (lastDay - firstDay === 6) return t('surcharge.daily', { times });
    return `${[...new Set([firstDay, lastDay])].map((day) => weekdayName(day, 'short')).join('–')} ${times}`;
  });
}
