/** Messages and numbers in the reader's language, instants in the zone of the view. */

import { createContext, useContext, useMemo, type ReactNode } from 'react';
import { FormattedMessage, useIntl } from 'react-intl';

import { useZone } from '../app/zone';
import { decimal, exact, exactMoney, money, unitPrice, type Exact } from '../format/money';
import { zoneText, cityOf } from '../format/time';
import type { MessageId } from './languages';

type Values = Record<string, string | number | boolean>;

/** Gives the text of a message. */
export function useText(): (id: MessageId, values?: Values) => string {
  const intl = useIntl();
  return useMemo(() => (id, values) => intl.formatMessage({ id }, values), [intl]);
}

/** A message with parts set off: `<b>` in it is bold, and each element in `values` stays one. */
export function Text({ id, values }: { id: MessageId; values?: Record<string, ReactNode> }): ReactNode {
  return <FormattedMessage id={id} values={values} />;
}

/** Gives the name of a language such as `de` or `pt-BR`, or else its tag. */
export function useLanguageName(): (tag: string) => string {
  const intl = useIntl();
  return useMemo(() => {
    const names = new Intl.DisplayNames(intl.locale, { type: 'language' });
    return (tag) => {
      try {
        return tag === 'und' ? intl.formatMessage({ id: 'interpreter.otherLanguage' }) : (names.of(tag) ?? tag);
      } catch {
        return tag;
      }
    };
  }, [intl]);
}

export const ServerTranslator = createContext<((message: string) => string) | undefined>(undefined);

/** Translates a message of the server, which writes English. */
export const useServerText = (): ((message: string) => string) => useContext(ServerTranslator) ?? String;

export interface WordingProps {
  text: string;
  /** Looks up the name of an id; by default in the reader's list of names. */
  name?: ((id: string) => string) | undefined;
}

/** `ClientGate` provides `wording`, which keeps it out of the first script. */
export const ServerWording = createContext((props: WordingProps): ReactNode => props.text);

/** A message of the server in the reader's language. One that has no translation is marked as English. */
export function ServerText({
  of,
  className,
  name,
}: { of: string; className?: string } & Pick<WordingProps, 'name'>): ReactNode {
  const text = useServerText()(of);
  const wording = useContext(ServerWording);
  return (
    <span lang={/[а-я]/.test(text) ? undefined : 'en'} className={className}>
      {wording({ text, name })}
    </span>
  );
}

/** A date without a year is read as the nearest one, so dates over half a year away have theirs. */
const YEARLESS_MS_MAX = 180 * 86_400_000;

export function formats(locale: string, zone: string) {
  const number = new Intl.NumberFormat(locale);
  const percent = new Intl.NumberFormat(locale, {
    style: 'percent',
    minimumFractionDigits: 1,
    maximumFractionDigits: 1,
  });
  const shortPercent = new Intl.NumberFormat(locale, { style: 'percent', maximumFractionDigits: 3 });
  const minutes = new Intl.NumberFormat(locale, { minimumFractionDigits: 1, maximumFractionDigits: 1 });
  const date = (options: Intl.DateTimeFormatOptions) => {
    const format = (more?: object) => new Intl.DateTimeFormat(locale, { timeZone: zone, ...options, ...more });
    // Dates with a weekday stand in narrow columns, where the year fits only among digits.
    let near: Intl.DateTimeFormat, far: Intl.DateTimeFormat;
    return (ms: number | string) =>
      (options.month && Math.abs(Date.now() - Number(ms)) > YEARLESS_MS_MAX
        ? (far ??= format({ year: 'numeric', ...(options.weekday && { weekday: undefined, month: 'numeric' }) }))
        : (near ??= format())
      ).format(Number(ms));
  };
  const month = new Intl.DateTimeFormat(locale, { timeZone: 'UTC', month: 'long', year: 'numeric' });
  const wholeDay = new Intl.DateTimeFormat(locale, {
    timeZone: 'UTC',
    day: 'numeric',
    month: 'short',
    year: 'numeric',
  });
  return {
    locale,
    zone,
    number: (value: number | string) => number.format(Number(value)),
    /** A decimal string with all its places, and with a unit of `Intl` such as `day`. */
    exactNumber: (value: string, unit?: string) =>
      new Intl.NumberFormat(locale, { maximumFractionDigits: 20, ...(unit && { style: 'unit', unit }) }).format(
        value as Intl.StringNumericLiteral,
      ),
    list: (words: string[]) => new Intl.ListFormat(locale).format(words),
    percent: (value: number) => percent.format(value),
    /** What was agreed: 80%, 2.5%. */
    shortPercent: (value: number) => shortPercent.format(value),
    /** Milliseconds as minutes with one decimal. */
    minutes: (ms: number | string) => minutes.format(Number(ms) / 60_000),
    mark: minutes.formatToParts(0.5).find((part) => part.type === 'decimal')?.value ?? '.',
    clock: date({ hour: '2-digit', minute: '2-digit', second: '2-digit' }),
    time: date({ hour: '2-digit', minute: '2-digit' }),
    day: date({ day: 'numeric', month: 'long' }),
    shortDay: date({ weekday: 'short', day: 'numeric' }),
    dayTime: date({ day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' }),
    moment: date({ day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', second: '2-digit' }),
    weekday: date({ weekday: 'short', day: 'numeric', month: 'short' }),
    /** An ISO weekday, 1 for Monday, as 1 January 2024 was. */
    weekdayName: (day: number, weekday: 'short' | 'long') =>
      new Intl.DateTimeFormat(locale, { weekday, timeZone: 'UTC' }).format(Date.UTC(2024, 0, day)),
    /** The zone in the reader's language, as “Central European Time”. */
    zoneName: () => zoneText(zone, locale, 'longGeneric'),
    city: (id: string) => cityOf(id, locale),
    monthOf: date({ month: 'long', year: 'numeric' }),
    date: date({ day: 'numeric', month: 'long', year: 'numeric' }),
    /** `2026-12` as “December 2026”. */
    month: (text: string) => (/^\d{4}-\d{2}$/.test(text) ? month.format(new Date(`${text}-01T00:00:00Z`)) : text),
    /** `2026-12-01`, a day of no zone. */
    calendarDay: (text: string) =>
      /^\d{4}-\d{2}-\d{2}$/.test(text) ? wholeDay.format(new Date(`${text}T00:00:00Z`)) : text || '–',
    money: (micros: string, currency: string) => money(micros, currency, locale),
    /** A price in micro-units, with every place that it has. */
    price: (micros: string, currency: string) => unitPrice(decimal(exact(micros), 6), currency, locale),
    exactMoney: (amount: Exact, currency: string, digits?: number) => exactMoney(amount, currency, locale, digits),
  };
}

export type Formats = ReturnType<typeof formats>;

export function useFormats(): Formats {
  const { locale } = useIntl();
  const zone = useZone();
  return useMemo(() => formats(locale, zone), [locale, zone]);
}
