import type { ReactNode } from 'react';

import type { AgentLeave } from '../../../api/workforce/leave';
import { useText } from '../../../i18n/text';

/** What an agent has left of each leave type in a year. */
export function Balances({ of }: { of: AgentLeave }): ReactNode {
  const t = useText();
  if (of.balances.length === 0) return null;
  return (
    <ul className="leave-balances small" aria-label={t('leave.balances', { year: String(of.yearNumber) })}>
      {of.balances.map((it) => (
        <li key={it.leaveTypeId}>
          <b>
            {of.leaveTypes.find((type) => type.leaveTypeId === it.leaveTypeId)?.name}, {of.yearNumber}:
          </b>{' '}
          {t('leave.balance', {
            left: it.leftHundredths / 100,
            total: (it.allowanceHundredths + it.carriedHundredths) / 100,
            carried: it.carriedHundredths / 100,
            requested: it.requestedHundredths / 100,
          })}
        </li>
      ))}
    </ul>
  );
}
