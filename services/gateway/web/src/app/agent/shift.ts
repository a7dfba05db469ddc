/** What signing out needs to know of shifts. It is loaded only then. */

import { messages } from '../../api/events';
import type { Agent } from '../../api/operator';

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
