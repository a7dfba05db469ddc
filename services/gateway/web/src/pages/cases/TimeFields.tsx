import { fromAbsolute, toCalendarDateTime, type CalendarDateTime } from '@internationalized/date';
import { useState, type ReactNode } from 'react';

import { useNow } from '../../app/now';
import { useFormats, useText } from '../../i18n/text';
import { DateField } from '../../parts/DateField';
import { presetTimes } from './timing';

const PRESETS = ['hour', 'tomorrow', 'monday'] as const;
type Choice = (typeof PRESETS)[number] | 'other' | 'none';

/** The choice of a time in the view's zone, as the field `at`. */
export function TimeFields({ removal }: { removal: string | false }): ReactNode {
  const t = useText();
  const { zone, city, time, weekday } = useFormats();
  const presets = presetTimes(useNow(10_000), zone);
  const [chosen, setChosen] = useState<Choice>('hour');
  const [typed, setTyped] = useState<CalendarDateTime | null>(() =>
    toCalendarDateTime(fromAbsolute(presets.tomorrow, zone)),
  );
  const times = { ...presets, other: typed?.toDate(zone).getTime() ?? '', none: 0 };
  const choice = (name: Choice, label: string, at?: number) => (
    <label key={name} className="choice">
      <input type="radio" name="at" value={times[name]} checked={name === chosen} onChange={() => setChosen(name)} />
      {label}
      {at && <span className="quiet">{`${weekday(at)}, ${time(at)}`}</span>}
    </label>
  );
  return (
    <>
      <fieldset className="case-choices" aria-label={t('case.when')}>
        {PRESETS.map((it) => choice(it, t(`case.time.${it}`), presets[it]))}
        {choice('other', t('case.time.other'))}
        {removal && choice('none', removal)}
      </fieldset>
      {chosen === 'other' && (
        <DateField label={t('case.timeIn', { zone: city(zone) })} isRequired value={typed} onChange={setTyped} />
      )}
    </>
  );
}
