/** The entries of a calendar's `closed_dates`: `2027-05-10`, `12-25`, `easter+1`, and ranges such as `01-01..01-08`. */

export type Holiday =
  /** Both as `2027-05-10`; empty while they are being entered. */
  | { kind: 'once'; first: string; last: string }
  /** As “Dec 31 – Jan 8”. */
  | { kind: 'yearly'; days: string }
  | { kind: 'easter'; offset: number };

export function holidayOf(text: string, locale: string): Holiday {
  if (text.startsWith('easter')) return { kind: 'easter', offset: Number(text.slice('easter'.length)) };
  const ends = text.split('..');
  const [first = '', last = ''] = ends;
  if (!ends.every((it) => /^\d\d-\d\d$/.test(it))) return { kind: 'once', first, last };
  const format = new Intl.DateTimeFormat(locale, { timeZone: 'UTC', day: 'numeric', month: 'short' });
  // A leap year has every day.
  return { kind: 'yearly', days: ends.map((it) => format.format(new Date(`2000-${it}T00:00:00Z`))).join(' – ') };
}

export const rangeText = (first: string, last: string): string => (last ? `${first}..${last}` : first);

export const withoutYears = (text: string): string => text.replaceAll(/\d{4}-/g, '');
