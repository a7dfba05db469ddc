import { fromAbsolute, toCalendarDateTime } from '@internationalized/date';
import { useState, type ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { DateField } from '../../../parts/DateField';

const HOUR_MS = 3_600_000;

/** They are drawn when the dialog opens: the time is counted from then, and what is sent again is one promise. */
export function CallbackFields({ number }: { number: string }): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const [opened] = useState(Date.now);
  const due = toCalendarDateTime(fromAbsolute(opened + HOUR_MS, zone));
  return (
    <>
      <input type="hidden" name="reference" value={`${number} ${opened}`} />
      <label>
        {t('desk.number')}
        <input name="number" type="tel" required defaultValue={number} />
      </label>
      <DateField label={t('desk.due')} name="due" isRequired defaultValue={due} />
      <label>
        {t('desk.subject')}
        <input name="subject" maxLength={100} autoComplete="off" />
      </label>
      <label className="choice">
        <input name="own" type="checkbox" />
        {t('desk.own')}
      </label>
    </>
  );
}
