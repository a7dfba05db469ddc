/** What a supervisor can have done. Each says by whom and why. */

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Presence = NonNullable<Schemas['trunkline.agent_state.v1.ForcePresenceRequest']['presence']>;

export interface Why {
  author: string;
  reason: string;
}

export const forceAgent = (
  agent: string,
  command: Why & { presence: Presence; notReadyReason?: string; durationMs?: string },
) => body(api.POST('/v1/agents/{agent_id}:force', { params: { path: { agent_id: agent } }, body: command }));

const queue = (id: string) => ({ path: { queue_id: id } });
export const pauseQueue = (id: string, why: Why) =>
  body(api.POST('/v1/queues/{queue_id}:pause', { params: queue(id), body: why }));
export const drainQueue = (id: string, why: Why) =>
  body(api.POST('/v1/queues/{queue_id}:drain', { params: queue(id), body: why }));
export const resumeQueue = (id: string, why: Why) =>
  body(api.POST('/v1/queues/{queue_id}:resume', { params: queue(id), body: why }));

const contact = (id: string) => ({ path: { contact_id: id } });
export const moveContact = (id: string, command: Why & { queueId: string }) =>
  body(api.POST('/v1/contacts/{contact_id}:move', { params: contact(id), body: command }));
export const pushContact = (id: string, command: Why & { agentId: string; forMs: string }) =>
  body(api.POST('/v1/contacts/{contact_id}:push', { params: contact(id), body: command }));
export type HeardBy = NonNullable<Schemas['trunkline.media.v1.ListenToCallRequest']['heardBy']>;
export const listenTo = (id: string, agentId: string, heardBy: HeardBy) =>
  body(api.POST('/v1/contacts/{contact_id}:listen', { params: contact(id), body: { agentId, heardBy } }));
export const takeOver = (id: string, agentId: string) =>
  body(api.POST('/v1/contacts/{contact_id}:takeOver', { params: contact(id), body: { agentId } }));
export const reprioritise = (id: string, command: Why & { priority: number }) =>
  body(api.POST('/v1/contacts/{contact_id}:reprioritise', { params: contact(id), body: command }));
