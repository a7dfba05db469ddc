import './dateRange.css';

import { parseDateTime, type CalendarDate, type CalendarDateTime, type DateValue } from '@internationalized/date';
import { useState, type ReactNode } from 'react';
import {
  DateField as Field,
  DateInput,
  DateSegment,
  I18nProvider,
  Label,
  type DateFieldProps,
} from 'react-aria-components';

import { dateOf } from '../format/time';
import { useFormats } from '../i18n/text';

/** A field without `label` has an `aria-label` or `aria-labelledby`. */
type Props<T extends DateValue> = DateFieldProps<T> & { label?: string };

/** A partly typed date has no value, so its form would be sent as if it were empty: “now” instead of “next Monday”. */
function blockPartialDate(field: HTMLDivElement): () => void {
  const check = (event: Event) => {
    const empty = field.querySelector<HTMLElement>('[role=spinbutton][data-placeholder]');
    if (!empty || !field.querySelector('[role=spinbutton]:not([data-placeholder], [data-type=dayPeriod])')) return;
    event.preventDefault();
    event.stopPropagation();
    empty.focus();
  };
  const form = field.closest('form');
  form?.addEventListener('submit', check);
  return () => form?.removeEventListener('submit', check);
}

/** A date, or a date and time, in the order of the portal's language. The browser's own field follows the browser's. */
export function DateField<T extends DateValue>({ label, ...props }: Props<T>): ReactNode {
  const { locale } = useFormats();
  return (
    <I18nProvider locale={locale}>
      <Field className="range" {...props}>
        {label && <Label>{label}</Label>}
        <div className="field date-field" ref={blockPartialDate}>
          <DateInput>{(segment) => <DateSegment segment={segment} />}</DateInput>
        </div>
      </Field>
    </I18nProvider>
  );
}

interface DayProps extends Pick<Props<DateValue>, 'label' | 'aria-label' | 'name' | 'isRequired' | 'isReadOnly'> {
  /** Days are written as `2026-12-31`. */
  defaultValue?: string | undefined;
  /** Replaces what the field shows whenever it changes. */
  value?: string;
  max?: string;
  /** Called for each whole day that is typed, and with `undefined` when the field is cleared. */
  onChange?: (day: string | undefined) => void;
}

export function DayField({ defaultValue, value, max, onChange, ...props }: DayProps): ReactNode {
  const [typed, setTyped] = useState({ over: value, day: dateOf(value ?? defaultValue) });
  const change = (day: CalendarDate | null) => {
    setTyped({ over: value, day });
    // A year passes through 2, 20 and 202 while it is typed.
    if (!day || day.year >= 1000) onChange?.(day?.toString());
  };
  if (typed.over !== value) setTyped({ over: value, day: dateOf(value) });
  return <DateField {...props} value={typed.day} maxValue={dateOf(max)} onChange={change} />;
}

/** A day and a time by this computer's clock, written as `2026-12-31T09:30`; empty for none. */
export function MinuteField(props: { label: string; value: string; onChange: (value: string) => void }): ReactNode {
  const { label, value, onChange } = props;
  const change = (at: CalendarDateTime | null) => onChange(at?.toString().slice(0, 16) ?? '');
  return <DateField label={label} granularity="minute" value={value ? parseDateTime(value) : null} onChange={change} />;
}
