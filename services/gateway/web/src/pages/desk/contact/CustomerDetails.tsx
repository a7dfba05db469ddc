import type { ReactNode } from 'react';

import type { AtDesk, Slot } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { slotState } from '../../staff/activity';

interface Props {
  agentId: string;
  slot: Slot;
  contact: AtDesk | undefined;
  /** Labels and values. A row without a value is left out. */
  rows: (string | undefined)[][];
}

export function CustomerDetails({ agentId, slot, contact, rows }: Props): ReactNode {
  const t = useText();
  const segments = contact?.contact?.agentSegments ?? [];
  // Transfers during the wrap-up, the agent's own among them, did not bring the contact here.
  const own = slotState(slot) === 'wrapUp' ? segments.findLastIndex((it) => it.agentId === agentId) : segments.length;
  const transfer = segments.slice(0, own).findLast((it) => it.transferred && it.agentId !== agentId);
  const from = useNames()(transfer?.agentId ?? '');
  const shown = [...rows, [t('desk.transferredBy'), from]].filter(([, value]) => value);
  return (
    <dl className="pairs">
      {shown.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
