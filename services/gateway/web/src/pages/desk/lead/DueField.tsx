import { fromAbsolute, toCalendarDateTime, type CalendarDateTime } from '@internationalized/date';
import { useState, type ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { DateField } from '../../../parts/DateField';

const DAY_MS = 86_400_000;
const LOCAL_TIME = { weekday: 'short', day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' } as const;

/** The time of a later call in the view's zone, and the lead's local times where they differ. */
export function DueField({ leadZones }: { leadZones: string[] }): ReactNode {
  const t = useText();
  const { zone, locale, city } = useFormats();
  const [due, setDue] = useState<CalendarDateTime | null>(() =>
    toCalendarDateTime(fromAbsolute(Date.now() + DAY_MS, zone)),
  );
  const timeIn = (timeZone: string) => {
    try {
      return due?.toDate(zone).toLocaleString(locale, { ...LOCAL_TIME, timeZone }) ?? '';
    } catch {
      // The server's time zone database can be newer than the browser's.
      return '–';
    }
  };
  return (
    <>
      <DateField
        label={t('campaign.desk.due', { zone: city(zone) })}
        name="due"
        isRequired
        value={due}
        onChange={setDue}
      />
      <div role="status" className="small">
        {leadZones
          .filter((it) => timeIn(it) !== timeIn(zone))
          .map((it) => (
            <p key={it}>{t('campaign.desk.leadTime', { time: timeIn(it), zone: city(it) })}</p>
          ))}
      </div>
    </>
  );
}
