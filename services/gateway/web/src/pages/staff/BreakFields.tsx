import type { ReactNode } from 'react';

import { useBreakReasons } from '../../api/desk/directory';
import { useText } from '../../i18n/text';

const MINUTE_MS = 60_000;

/** Reason and length of a break. The reason is free text where the operator lists none. */
export function BreakFields(): ReactNode {
  const t = useText();
  const reasons = useBreakReasons() ?? [];
  return (
    <>
      <label>
        {t('force.why')}
        {reasons.length > 0 ? (
          <select name="notReadyReason">
            {reasons.map(({ reason }) => (
              <option key={reason}>{reason}</option>
            ))}
          </select>
        ) : (
          <input name="notReadyReason" required maxLength={64} autoComplete="off" />
        )}
      </label>
      <label>
        {t('force.minutes')}
        <input name="minutes" type="number" min={1} max={1440} />
      </label>
    </>
  );
}

export const breakIn = (fields: FormData) => ({
  notReadyReason: String(fields.get('notReadyReason')).trim(),
  durationMs: String(Number(fields.get('minutes')) * MINUTE_MS),
});
