/** The units of a hiring plan as text. */

import { useMemo } from 'react';

import { exact, sum } from '../../../format/money';
import { useFormats } from '../../../i18n/text';

export const HOUR_MS = 3_600_000;

export const total = <T>(rows: T[], of: (row: T) => number | string): number =>
  rows.reduce((all, it) => all + Number(of(it)), 0);

export const totalMicros = <T>(rows: T[], of: (row: T) => string | undefined): string =>
  String(sum(rows.map((it) => exact(of(it) ?? '0'))).numerator);

export function usePlanFormats() {
  const formats = useFormats();
  return useMemo(() => {
    const tenths = new Intl.NumberFormat(formats.locale, {
      minimumFractionDigits: 1,
      maximumFractionDigits: 1,
      signDisplay: 'negative',
    });
    const short = new Intl.DateTimeFormat(formats.locale, { timeZone: 'UTC', month: 'short', year: 'numeric' });
    return {
      ...formats,
      /** From hundredths. A shortfall of a few of them is not shown as none. */
      fte: (value: number | string) =>
        Number(value) > 0 && Number(value) < 5
          ? formats.number(Number(value) / 100)
          : tenths.format(Number(value) / 100),
      hours: (ms: number | string) => formats.number(Math.round(Number(ms) / HOUR_MS) || 0),
      /** `2027-03` as “Mar 2027”. Russian's abbreviation of “year” would fill a column. */
      shortMonth: (month: string) => short.format(new Date(`${month}-01T00:00:00Z`)).replace(/\sг\.$/, ''),
    };
  }, [formats]);
}
