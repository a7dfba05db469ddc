import type { ReactNode } from 'react';

import { useFormats, useText } from '../../i18n/text';
import { shown } from '../../report/figures/serviceCounts';
import type { QueueRow } from './queueRows';

interface Props {
  today: number | undefined;
  /** `undefined` for a sum of queues. */
  row: QueueRow | undefined;
  onTarget?: boolean;
}

/** Today's service level. The alert's colour goes to the figure that raised it, with its period if that is not today. */
export function LevelCell({ today, row, onTarget }: Props): ReactNode {
  const t = useText();
  const { percent } = useFormats();
  const recent = row?.recentLevel;
  return (
    <td className={row?.atRisk && recent === undefined ? 'missed short' : onTarget ? 'outcome' : ''}>
      {shown(today, percent)}
      {recent !== undefined && <div className="missed small">{t('floor.recentLevel', { level: percent(recent) })}</div>}
      {row?.atRisk && <span className="unseen">{t('floor.atRisk')}</span>}
    </td>
  );
}
