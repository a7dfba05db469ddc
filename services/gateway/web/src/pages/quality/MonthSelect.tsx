import type { ReactNode } from 'react';

import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { dayOf } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';

/** The last 24 months by the operator's clock, the running one first. */
export function useMonths(): string[] {
  const { zone } = useFormats();
  const today = dayOf(useNow(60_000), useSession().timeZone || zone);
  return Array.from({ length: 24 }, (_, months) => today.subtract({ months }).toString().slice(0, 7));
}

export function MonthSelect({ value, pick }: { value: string; pick: (month: string) => void }): ReactNode {
  const t = useText();
  const { month } = useFormats();
  return (
    <select aria-label={t('billing.month')} value={value} onChange={(event) => pick(event.target.value)}>
      {[...new Set([...useMonths(), value])].map((it) => (
        <option key={it} value={it}>
          {month(it)}
        </option>
      ))}
    </select>
  );
}
