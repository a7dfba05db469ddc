/** The agents that this tab works as. Looking at an agent's desk does not make a supervisor that agent; signing it in does. */

import { useSyncExternalStore } from 'react';

import type { Session } from '../../api/session';
import { may } from '../session';

const PLACE = 'trunkline-seat';
const listeners = new Set<() => void>();

export function takeSeat(agentId: string): void {
  sessionStorage.setItem(PLACE, agentId);
  for (const listener of listeners) listener();
}

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** The person's own agent, and the one that a supervisor has signed in from this tab. The first has the browser phone. */
export function useSeatedAgents(who: Session | undefined): string[] {
  const taken = useSyncExternalStore(listen, () => sessionStorage.getItem(PLACE));
  return [...new Set([who?.agentId, who && may(who, 'supervise') ? taken : null])].flatMap((it) => it || []);
}
