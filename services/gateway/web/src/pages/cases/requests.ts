/** The contacts that an agent has asked for with “Work on it”. The tab that asked accepts their offers. */

import type { Agent } from '../../api/operator';
import { setTabState, tabState, useTabState } from '../desk/tabState';

export interface CaseRequest {
  threadId: string;
  contactId: string;
  /** Unix time until which the contact waits for this agent. */
  waitsUntil: number;
}

/** An offer of the last moment reaches the tab a little later. */
const GRACE_MS = 15_000;

const nameOf = (agentId: string) => `case requests ${agentId}`;

export const useCaseRequests = (agentId: string): CaseRequest[] => useTabState<CaseRequest[]>(nameOf(agentId), [])[0];

/** Replaces or removes the request for a thread. The agent may have left its page by then. */
export function setCaseRequest(agentId: string, threadId: string, request?: Omit<CaseRequest, 'threadId'>): void {
  const all = tabState<CaseRequest[]>(nameOf(agentId)) ?? [];
  const others = all.filter((it) => it.threadId !== threadId && isWaiting(it, Date.now()));
  setTabState(nameOf(agentId), request ? [...others, { threadId, ...request }] : others);
}

/** After the wait, an offer of the contact is an ordinary one. */
export const isWaiting = ({ waitsUntil }: CaseRequest, now: number): boolean => now < waitsUntil + GRACE_MS;

/** Why routing does not offer a requested contact yet. */
export function obstacleOf({ sessionId, activity, slots }: Agent): 'signedOut' | 'notReady' | 'busy' | 'none' {
  if (!sessionId) return 'signedOut';
  if (activity === 'AGENT_ACTIVITY_NOT_READY') return 'notReady';
  return slots.length > 0 ? 'busy' : 'none';
}
