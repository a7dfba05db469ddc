/** Instants as places of a zone's calendar. Cells of reports are quarter-hours in UTC, so each zone's days are made of them. */

import {
  CalendarDate,
  fromAbsolute,
  startOfMonth,
  startOfWeek,
  toCalendarDate,
  type DateValue,
} from '@internationalized/date';

import { compareNames } from './text';

export const QUARTER_MS = 900_000;

export function startOfDay(date: CalendarDate, zone: string): number {
  return date.toDate(zone).getTime();
}

export function dayOf(ms: number, zone: string): CalendarDate {
  return toCalendarDate(fromAbsolute(ms, zone));
}

/** Unix time of an ISO date's start in a zone; `null` when the text is no date. */
export function dateOf(text: string | undefined): CalendarDate | null {
  const match = /^(\d{4})-(\d{2})-(\d{2})$/.exec(text ?? '');
  if (!match) return null;
  const date = new CalendarDate(Number(match[1]), Number(match[2]), Number(match[3]));
  // A day that the calendar does not have is moved to one that it has.
  return date.toString() === text ? date : null;
}

export type Step = 'quarter' | 'hour' | 'day' | 'week' | 'month';
export const STEPS: readonly Step[] = ['quarter', 'hour', 'day', 'week', 'month'];

/** Where the step that holds an instant begins, by the zone's calendar. */
export function startOfStep(ms: number, step: Step, zone: string, locale: string): number {
  if (step === 'quarter') return ms - (ms % QUARTER_MS);
  const at = fromAbsolute(ms, zone);
  // The hour that a change of the clocks repeats is two hours.
  if (step === 'hour') return ms - (at.minute * 60 + at.second) * 1000 - at.millisecond;
  const day: DateValue = toCalendarDate(at);
  const start = step === 'month' ? startOfMonth(day) : step === 'week' ? startOfWeek(day, locale) : day;
  return startOfDay(toCalendarDate(start), zone);
}

/** Where each step between two instants begins. */
export function startsOfSteps(from: number, to: number, step: Step, zone: string, locale: string): number[] {
  const starts: number[] = [];
  const longest = { quarter: 1, hour: 4, day: 4 * 25, week: 4 * 24 * 7 + 4, month: 4 * 24 * 31 + 4 }[step] * QUARTER_MS;
  for (let at = startOfStep(from, step, zone, locale); at < to; at = startOfStep(at + longest, step, zone, locale)) {
    starts.push(at);
  }
  return starts;
}

/** The zone the browser is in. */
export const ownZone = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC';

export function knownZone(zone: string): boolean {
  try {
    return Boolean(new Intl.DateTimeFormat('en', { timeZone: zone }));
  } catch {
    return false;
  }
}

export const zoneText = (
  timeZone: string,
  locale: string,
  timeZoneName: Intl.DateTimeFormatOptions['timeZoneName'],
): string =>
  new Intl.DateTimeFormat(locale, { timeZone, timeZoneName }).formatToParts().find((it) => it.type === 'timeZoneName')
    ?.value ?? timeZone;

/** By their English names. It is filled when the Russian messages load. */
export const russianCities = new Map<string, string>();

/** `Europe/Moscow` as “Moscow” or «Москва». In Russian, browsers call the only zone of a country after the country. */
export function cityOf(zone: string, locale: string): string {
  const city = zone.replace(/^.*\//, '').replaceAll('_', ' ');
  if (!locale.startsWith('ru') || zone === 'UTC' || !knownZone(zone)) return city;
  return russianCities.get(city) ?? zoneText(zone, locale, 'shortGeneric');
}

/** All zones by name, each with its present offset: `Knox (UTC-6)`. */
export const zoneChoices = (locale: string): [id: string, name: string][] =>
  [...new Set([ownZone(), 'UTC', ...Intl.supportedValuesOf('timeZone')])]
    .map((id): [string, string] => [
      id,
      `${cityOf(id, locale)} (${zoneText(id, 'en', 'shortOffset').replace('GMT', 'UTC')})`,
    ])
    .toSorted((one, other) => compareNames(one[1], other[1]));
