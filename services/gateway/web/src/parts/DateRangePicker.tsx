import './dateRange.css';

import type { CalendarDate } from '@internationalized/date';
import type { ReactNode } from 'react';
import {
  Button,
  CalendarCell,
  CalendarGrid,
  DateInput,
  DateRangePicker,
  DateSegment,
  Dialog,
  Group,
  Heading,
  I18nProvider,
  Label,
  Popover,
  RangeCalendar,
} from 'react-aria-components';

import { useFormats, useText } from '../i18n/text';

interface Props {
  /** `null` when the period is open. */
  from: CalendarDate | null;
  to: CalendarDate | null;
  max: CalendarDate;
  onChange: (from: CalendarDate, to: CalendarDate) => void;
}

/** Two days, typed or picked from a calendar. */
export function DateRange({ from, to, max, onChange }: Props): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  return (
    <I18nProvider locale={locale}>
      <DateRangePicker
        className="range"
        value={from && to ? { start: from, end: to } : null}
        maxValue={max}
        onChange={(range) => range && onChange(range.start, range.end)}
      >
        <Label>{t('reports.period')}</Label>
        <Group className="field">
          <DateInput slot="start">{(segment) => <DateSegment segment={segment} />}</DateInput>
          <span aria-hidden="true">–</span>
          <DateInput slot="end">{(segment) => <DateSegment segment={segment} />}</DateInput>
          <Button>▾</Button>
        </Group>
        <Popover className="popover">
          <Dialog>
            <RangeCalendar>
              <div className="calendar-head">
                <Button slot="previous">‹</Button>
                <Heading />
                <Button slot="next">›</Button>
              </div>
              <CalendarGrid weekdayStyle="short">{(date) => <CalendarCell date={date} />}</CalendarGrid>
            </RangeCalendar>
          </Dialog>
        </Popover>
      </DateRangePicker>
    </I18nProvider>
  );
}
