/** Weekly hours, holidays and special days. */

import type { ReactNode } from 'react';

import { holidayOf, rangeText, withoutYears } from '../../../format/holiday';
import { useFormats, useText } from '../../../i18n/text';
import { DayField } from '../../../parts/LazyDateField';
import { useHolidayText } from '../../../report/holidayText';
import { textOf, textsOf } from '../changes/edits';
import { useWords } from '../changes/words';
import { DraftInput, Labelled, Problems, type FieldProps } from './Fields';
import { Cross } from './Groups';
import { useBound } from './scope';
import { daysOf, daysText, minutesOf, WEEKDAYS } from './spans';

/** `8`, `8:30` and `830` as `08:00` and `08:30`. A text input, because a time input has no 24:00. */
function clockOf(text: string): string {
  const [, hours, minutes = '00'] = /^(\d{1,2}?)[:.]?(\d\d)?$/.exec(text.length === 2 ? `${text}:` : text) ?? [];
  return hours ? `${hours.padStart(2, '0')}:${minutes}` : text.replaceAll(/[ -]/g, '');
}

function Times({ value, name, change }: { value: string; name: string; change: (hours: string) => void }): ReactNode {
  const t = useText();
  const [from = '', to = ''] = value.split('-');
  const [start, width] = [minutesOf(from) || 0, Math.max(0, minutesOf(to) - minutesOf(from)) || 0];
  return (
    <>
      <svg className="day-bar" viewBox="0 0 1440 10" preserveAspectRatio="none" aria-hidden="true">
        <rect x={start} width={width} height="10" />
      </svg>
      <DraftInput
        aria-label={`${name}: ${t('setup.hours.from')}`}
        value={from}
        change={(it) => change(`${clockOf(it)}-${to}`)}
      />
      <span className="quiet">{t('setup.hours.to')}</span>
      <DraftInput
        aria-label={`${name}: ${t('setup.hours.to')}`}
        value={to}
        change={(it) => change(`${from}-${clockOf(it)}`)}
      />
    </>
  );
}

interface ListProps {
  k: string;
  add: string;
  blank: string;
  required?: boolean;
  children: (entry: string, change: (entry: string) => void, name: string) => ReactNode;
}

function Entries({ k, add, blank, required, children }: ListProps): ReactNode {
  const bound = useBound(k);
  const title = useWords().label(k);
  const [entries, saved] = [textsOf(bound.value), textsOf(bound.saved)];
  const store = (next: string[]) => bound.set(next.length > 0 || required ? next : undefined);
  return (
    <section className="block whole">
      <div className="spread">
        <h3>{title}</h3>
        <button type="button" className="link small" onClick={() => store([...entries, blank])}>
          {add}
        </button>
      </div>
      {entries.map((entry, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- an entry has no other identity than its place
        <div key={index} className={`hours-row ${bound.edited && !saved.includes(entry) ? 'edited' : ''}`}>
          {children(entry, (next) => store(entries.with(index, next)), `${title} ${index + 1}`)}
          <Cross label={`${title} ${index + 1}`} onClick={() => store(entries.toSpliced(index, 1))} />
        </div>
      ))}
      <Problems of={bound.all} />
    </section>
  );
}

export function WeekField({ k, required }: { k: string; required?: boolean }): ReactNode {
  const t = useText();
  const { weekdayName } = useFormats();
  return (
    <Entries k={k} required={required} add={t('setup.hours.add')} blank="sat 09:00-13:00">
      {(entry, change, name) => {
        const [text = '', hours = ''] = entry.split(' ');
        const days = daysOf(text);
        const toggle = (day: number) => {
          const next = days.includes(day) ? days.filter((it) => it !== day) : [...days, day];
          if (next.length > 0) change(`${daysText(next)} ${hours}`);
        };
        return (
          <>
            <div className="weekdays" role="group" aria-label={name}>
              {WEEKDAYS.map((word, day) => (
                <button key={word} type="button" aria-pressed={days.includes(day)} onClick={() => toggle(day)}>
                  {weekdayName(day + 1, 'short')}
                </button>
              ))}
            </div>
            <Times value={hours} name={name} change={(it) => change(`${text} ${it}`)} />
          </>
        );
      }}
    </Entries>
  );
}

/** Single days and ranges. One that recurs is shown in words, and can only be removed. */
export function HolidaysField({ k }: { k: string }): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  const inWords = useHolidayText();
  return (
    <Entries k={k} add={t('setup.hours.addHoliday')} blank="">
      {(entry, change, name) => {
        const holiday = holidayOf(entry, locale);
        if (holiday.kind !== 'once') return <span>{inWords(entry)}</span>;
        const { first, last } = holiday;
        return (
          <>
            <DayField aria-label={name} value={first} onChange={(day = '') => change(rangeText(day, last))} />
            <span className="quiet">{t('setup.hours.to')}</span>
            <DayField
              aria-label={`${name}: ${t('setup.hours.lastDay')}`}
              value={last}
              onChange={(day = '') => change(rangeText(first, day))}
            />
            <button type="button" className="link small" disabled={!first} onClick={() => change(withoutYears(entry))}>
              {t('setup.hours.repeat')}
            </button>
          </>
        );
      }}
    </Entries>
  );
}

/** Dates with hours of their own. */
export function OpenDatesField({ k }: { k: string }): ReactNode {
  const t = useText();
  return (
    <Entries k={k} add={t('setup.hours.addSpecial')} blank=" 09:00-13:00">
      {(entry, change, name) => {
        const [date = '', hours = ''] = entry.split(' ');
        return (
          <>
            <DayField aria-label={name} value={date} onChange={(day = '') => change(`${day} ${hours}`)} />
            <Times value={hours} name={name} change={(it) => change(`${date} ${it}`)} />
          </>
        );
      }}
    </Entries>
  );
}

/** Days that the forecast takes for another weekday, as `2026-12-24 like sat`. */
export function LikeDaysField({ k }: { k: string }): ReactNode {
  const t = useText();
  const { weekdayName } = useFormats();
  return (
    <Entries k={k} add={t('setup.hours.addLike')} blank=" like sun">
      {(entry, change, name) => {
        const [date = '', like = ''] = entry.split(' like ');
        return (
          <>
            <DayField aria-label={name} value={date} onChange={(day = '') => change(`${day} like ${like}`)} />
            <span className="quiet">{t('setup.hours.like')}</span>
            <select
              aria-label={`${name}: ${t('setup.hours.like')}`}
              value={like}
              onChange={({ target }) => change(`${date} like ${target.value}`)}
            >
              {WEEKDAYS.map((word, day) => (
                <option key={word} value={word}>
                  {weekdayName(day + 1, 'long')}
                </option>
              ))}
            </select>
          </>
        );
      }}
    </Entries>
  );
}

export function SingleDateField(props: FieldProps): ReactNode {
  const bound = useBound(props.k);
  const label = useWords().label(props.k);
  return (
    <Labelled {...props} bound={bound}>
      {() => <DayField aria-label={label} value={textOf(bound.value)} onChange={bound.set} />}
    </Labelled>
  );
}
