import type { ReactNode } from 'react';

import type { Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import { useText } from '../../i18n/text';
import { slotState } from './activity';
import { StateMark, useSlotStatus } from './AgentState';

/** Keeps a contact in view while the agent looks at something else. `children` lead back to it. */
export function CallBar({
  slot,
  outdated,
  children,
}: {
  slot: Slot;
  outdated: boolean;
  children: ReactNode;
}): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  return (
    <section className="call-bar" aria-label={t('desk.present')}>
      <b role="status">
        <StateMark of={slotState(slot)} />
        {outdated ? t('desk.reconnecting') : status(slot)}
      </b>
      {name(slot.companyId)} · {name(slot.queueId)}
      {children}
    </section>
  );
}
