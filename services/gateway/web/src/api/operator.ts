/** Agents and queues, live; for the operator's key. */

import { useSyncExternalStore } from 'react';

import type { components } from './schema';
import { Watched, type Snapshot } from './watched';

type Schemas = components['schemas'];
export type Agent = Schemas['trunkline.agent_state.v1.AgentView'];
export type Queue = Schemas['trunkline.routing.v1.QueueView'];

export const allAgents = new Watched<Schemas['trunkline.agent_state.v1.WatchAgentsResponse'], Agent>({
  path: (staleOk) => `/v1/agents:watch?staleOk=${staleOk}`,
  othersKnow: true,
  whole: (message) => message.whole,
  changed: (message) => message.agents,
  gone: () => [],
  id: (agent) => agent.agentId,
  stale: (message) => message.stale,
});

/** Only the owner of its partition knows a queue. */
const queues = new Watched<Schemas['trunkline.routing.v1.WatchQueuesResponse'], Queue>({
  path: () => '/v1/queues:watch',
  othersKnow: false,
  whole: (message) => message.whole,
  changed: (message) => message.queues,
  gone: (message) => message.goneQueueIds,
  id: (queue) => queue.queueId,
  stale: () => false,
});

export const useAgents = (): Snapshot<Agent> => useSyncExternalStore(allAgents.listen, allAgents.now);
export const useQueues = (): Snapshot<Queue> => useSyncExternalStore(queues.listen, queues.now);
