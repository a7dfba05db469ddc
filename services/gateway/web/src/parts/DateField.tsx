import './dateRange.css';

import type { DateValue } from '@internationalized/date';
import type { ReactNode } from 'react';
import {
  DateField as Field,
  DateInput,
  DateSegment,
  I18nProvider,
  Label,
  type DateFieldProps,
} from 'react-aria-components';

import { useFormats } from '../i18n/text';

/** A date, or a date and time, in the order of the portal's language. The browser's own field follows the browser's. */
export function DateField<T extends DateValue>({ label, ...props }: DateFieldProps<T> & { label: string }): ReactNode {
  const { locale } = useFormats();
  return (
    <I18nProvider locale={locale}>
      <Field className="range" {...props}>
        <Label>{label}</Label>
        <div className="field date-field">
          <DateInput>{(segment) => <DateSegment segment={segment} />}</DateInput>
        </div>
      </Field>
    </I18nProvider>
  );
}
