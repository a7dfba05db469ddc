import './staff.css';

import type { ReactNode } from 'react';

import type { Slot } from '../../api/desk/desk';
import type { Agent } from '../../api/operator';
import { useText } from '../../i18n/text';
import {
  busyElsewhere,
  INTERNAL_CALL,
  liveCall,
  notReadyName,
  slotState,
  standsBy,
  STATE_NAMES,
  stateOf,
  type State,
} from './activity';

export function StateMark({ of }: { of: State }): ReactNode {
  return <i className={`state-mark state-${of}`} />;
}

/** Returns the name of an agent's state. A break is called by its reason. */
export function useStateName(): (agent: Agent) => string {
  const t = useText();
  return (agent) => {
    const state = stateOf(agent);
    if (agent.reason === INTERNAL_CALL) return t('agent.internalCall');
    if (state !== 'unreachable' && busyElsewhere(agent)) return t('agent.elsewhere');
    if (state === 'break') return t(notReadyName(agent.reason), { reason: agent.reason });
    if (state === 'available' && agent.slots.some(standsBy)) return t('campaign.standingBy');
    if (state === 'talking' && liveCall(agent)) return t('agent.onCall');
    if (state === 'ringing' && !liveCall(agent)) return t('agent.offered');
    return t(STATE_NAMES[state]);
  };
}

export function AgentState({ of }: { of: Agent }): ReactNode {
  return (
    <>
      <StateMark of={stateOf(of)} />
      {useStateName()(of)}
    </>
  );
}

/** Returns where one contact stands, as “Chat offered”. */
export function useSlotStatus(): (slot: Slot) => string {
  const t = useText();
  return (slot) =>
    standsBy(slot) ? t('campaign.standingBy') : t('desk.status', { state: slotState(slot), channel: slot.channel });
}
