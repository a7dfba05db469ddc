import type { ReactNode } from 'react';

import type { Figures } from '../../../api/reports/reporting';
import { Text, useFormats } from '../../../i18n/text';
import { tallyOf } from '../../../report/figures/tally';

/** How many were served in time today, of those that count. */
export function LiveLevel({ of }: { of: Figures }): ReactNode {
  const { percent, number } = useFormats();
  const today = tallyOf(of);
  const level = today.serviceLevel;
  if (level === null) return null;
  const values = { level: <b>{percent(level)}</b>, part: number(today.served), whole: number(today.counted) };
  return (
    <p className="lead">
      <Text id="live.level" values={values} />
    </p>
  );
}
