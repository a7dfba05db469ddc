import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { atDeskQuery, type Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import type { Agent } from '../../api/operator';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { slotState } from '../staff/activity';
import { StateMark, useSlotStatus } from '../staff/AgentState';
import { CallCustomer } from './CallCustomer';
import { shortcutProps } from './Command';

interface Props {
  agent: Agent;
  slots: Slot[];
  open: Slot | undefined;
  choose: (slot: Slot) => void;
}

/** The agent's contacts. */
export function WorkList({ agent, slots, open, choose }: Props): ReactNode {
  const t = useText();
  return (
    <section className="work-list" aria-label={t('desk.myWork')}>
      <div className="spread">
        <b>{t('desk.myWork')}</b>
        {agent.sessionId && <CallCustomer agentId={agent.agentId} />}
      </div>
      <ul>
        {slots.map((slot, index) => (
          <li key={slot.offerId}>
            <button
              type="button"
              aria-current={slot === open}
              {...shortcutProps(index < 9 ? `Alt+${index + 1}` : undefined)}
              onClick={() => choose(slot)}
            >
              <Summary agentId={agent.agentId} slot={slot} />
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Summary({ agentId, slot }: { agentId: string; slot: Slot }): ReactNode {
  const name = useNames();
  const status = useSlotStatus();
  const { data } = useQuery(atDeskQuery(agentId, slot.contactId));
  const client = data?.companyName || name(slot.companyId);
  const state = slotState(slot);
  return (
    <>
      <b className="cut">
        <StateMark of={state} />
        {phone(data?.contact?.caller ?? '') || data?.contact?.about?.subject || client}
      </b>
      <span className="cut small quiet">
        {client} · {data?.queueName || name(slot.queueId)}
      </span>
      <span className={state === 'ringing' ? 'cut small missed' : 'cut small'}>{status(slot)}</span>
    </>
  );
}
