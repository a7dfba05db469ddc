import { holidayOf } from '../format/holiday';
import { useFormats, useText } from '../i18n/text';

/** Gives an entry of `closed_dates` in the reader's language. */
export function useHolidayText(): (entry: string) => string {
  const t = useText();
  const { locale, calendarDay } = useFormats();
  return (entry) => {
    const it = holidayOf(entry, locale);
    if (it.kind === 'yearly') return t('holiday.yearly', { days: it.days });
    if (it.kind === 'once') return [it.first, it.last].filter(Boolean).map(calendarDay).join(' – ');
    return t(it.offset < 0 ? 'holiday.beforeEaster' : 'holiday.afterEaster', { count: Math.abs(it.offset) });
  };
}
