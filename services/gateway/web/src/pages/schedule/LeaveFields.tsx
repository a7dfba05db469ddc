import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { DayField } from '../../parts/LazyDateField';

/** The days of leave, under the names that `addLeave` reads. */
export function LeaveFields(): ReactNode {
  const t = useText();
  return (
    <>
      <DayField name="first" label={t('roster.firstDay')} isRequired />
      <DayField name="last" label={t('roster.lastDay')} />
    </>
  );
}
