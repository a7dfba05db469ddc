/** What signing out needs to know of shifts. It is loaded only then. */

import { messages } from '../../api/events';
import type { Agent } from '../../api/operator';
import { isOpenLine, liveCall, standsBy } from '../../pages/staff/activity';
import type { Call } from '../../phone/link';
import { phone } from '../../phone/store';

export { endShift } from '../../api/desk/desk';
export { inCall } from '../../pages/staff/activity';

/** From the first message of their stream, because an agent may watch its state but not list agents. */
export async function agentsOnShift(agentIds: string[]): Promise<Agent[]> {
  const query = new URLSearchParams(agentIds.map((it) => ['agentIds', it]));
  for await (const [{ agents }] of messages<{ agents: Agent[] }>(
    `/v1/agents:watch?${query}`,
    '',
    new AbortController().signal,
  )) {
    return agents.filter((it) => it.sessionId && agentIds.includes(it.agentId));
  }
  throw new Error('the stream ended without a message');
}

/** Resolves when no agent stands by for a campaign. A stand-by outlasts the end of a shift while a ringing call depends on it. */
export async function afterStandBy(agentIds: string[], onWait: () => void): Promise<Agent[]> {
  const agents = await agentsOnShift(agentIds);
  if (!agents.some((it) => it.next && it.slots.some(standsBy))) return agents;
  onWait();
  await new Promise((resolve) => setTimeout(resolve, 1000));
  return afterStandBy(agentIds, onWait);
}

/**
 * Hangs up a campaign's open line that has no customer on it, and returns whether the call was one. The media node would
 * otherwise keep the line of a silent browser for a while, and connect leads to it.
 */
export async function closeIdleLine(call: Call, agentIds: string[]): Promise<boolean> {
  if (!isOpenLine(call) || (await agentsOnShift(agentIds.slice(0, 1))).some(liveCall)) return false;
  phone.hangUp();
  return true;
}
