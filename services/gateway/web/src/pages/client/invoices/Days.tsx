import { useMemo, type ReactNode } from 'react';

import type { Item } from '../../../api/queries';
import { startOfStep } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';

/** What each day was charged, as a bar against the fullest day. */
export function Days({ items }: { items: Item[] }): ReactNode {
  const t = useText();
  const { zone, locale, shortDay, minutes } = useFormats();
  const days = useMemo(() => {
    const sums = new Map<number, number>();
    for (const item of items) {
      const day = startOfStep(Number(item.occurredAtMs), 'day', zone, locale);
      sums.set(day, (sums.get(day) ?? 0) + Number(item.billedMs));
    }
    return [...sums].toSorted(([one], [other]) => one - other);
  }, [items, zone, locale]);
  const most = Math.max(1, ...days.map(([, ms]) => ms));
  return (
    <ul className="days">
      {days.map(([day, ms]) => (
        <li key={day}>
          <progress value={ms} max={most} aria-label={shortDay(day)} />
          <b>{shortDay(day)}</b> <span className="small quiet">{t('unit.minute', { count: minutes(ms) })}</span>
        </li>
      ))}
    </ul>
  );
}
