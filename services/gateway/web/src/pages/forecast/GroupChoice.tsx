import type { ReactNode } from 'react';

import type { StaffGroup } from '../../api/reports/forecast';
import { useText } from '../../i18n/text';

interface Props {
  of: StaffGroup[];
  value: StaffGroup | undefined;
  pick: (staffGroupId: string) => void;
}

/** The choice of a staff group, above a page's heading. */
export function GroupChoice({ of, value, pick }: Props): ReactNode {
  const t = useText();
  return (
    <div className="heading">
      <div className="acts">
        {value && (
          <select
            aria-label={t('whatIf.group')}
            value={value.staffGroupId}
            onChange={({ target }) => pick(target.value)}
          >
            {of.map((it) => (
              <option key={it.staffGroupId} value={it.staffGroupId}>
                {it.name}
              </option>
            ))}
          </select>
        )}
      </div>
    </div>
  );
}
