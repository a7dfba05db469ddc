/** What an agent sees and does of its own work. */

import { queryOptions } from '@tanstack/react-query';
import { useSyncExternalStore } from 'react';

import { api, body } from '../client';
import { allAgents, type Agent } from '../operator';
import { passing, Problem } from '../problem';
import type { components } from '../schema';
import { Watched, type Snapshot } from '../watched';
import { WrapUpDrafts, type DraftOwner } from './wrapUpDrafts';

type Schemas = components['schemas'];
export type CompletionResult = 'COMPLETION_RESULT_NO_ANSWER_NEEDED' | 'COMPLETION_RESULT_SPAM';
export type Slot = Schemas['trunkline.agent_state.v1.AgentSlot'];
type Message = Schemas['trunkline.agent_state.v1.WatchAgentsResponse'];
type Promised = Schemas['trunkline.media.v1.PromiseCallbackRequest'];
type Placed = Schemas['trunkline.media.v1.PlaceCallRequest'];
export type AtDesk = Schemas['trunkline.reporting.v1.GetDeskContactResponse'];
export type Past = Schemas['trunkline.reporting.v1.PastContact'];
export type Note = Schemas['trunkline.reporting.v1.Note'];

/** A desktop that is silent for so long gets no more contacts. Browsers let a page in the background act once a minute. */
const LEASE_MS = 180_000;
const KEEP_MS = 45_000;

const streams = new Map<string, Watched<Message, Agent>>();

function streamOf(agent: string): Watched<Message, Agent> {
  const known = streams.get(agent);
  if (known) return known;
  const stream = new Watched<Message, Agent>({
    path: (staleOk) => `/v1/agents:watch?${new URLSearchParams({ agentIds: agent, staleOk: String(staleOk) })}`,
    othersKnow: true,
    whole: (message) => message.whole,
    changed: (message) => message.agents,
    gone: () => [],
    id: (it) => it.agentId,
    stale: (message) => message.stale,
  });
  streams.set(agent, stream);
  return stream;
}

/**
 * One agent, live. A supervisor reads it from the floor's stream: over HTTP/1.1 all tabs share six connections, and each
 * stream holds one.
 */
export function useAgent(agentId: string, supervises: boolean): Snapshot<Agent> & { agent: Agent | undefined } {
  const stream = supervises ? allAgents : streamOf(agentId);
  const snapshot = useSyncExternalStore(stream.listen, stream.now);
  return { ...snapshot, agent: snapshot.all?.find((it) => it.agentId === agentId) };
}

/** Reports hear of a new contact a moment after the desk does. */
const LATE_COUNT_MAX = 10;
const LATE_MS = 250;

/** The customer, the script and the earlier contacts. */
export const atDeskQuery = (agent: string, id: string) =>
  queryOptions({
    queryKey: ['at desk', agent, id],
    queryFn: ({ signal }) => {
      const params = { path: { agent_id: agent, contact_id: id } };
      return body(api.GET('/v1/agents/{agent_id}/contacts/{contact_id}', { params, signal }));
    },
    retry: (count, error) => count < LATE_COUNT_MAX && error instanceof Problem && error.status === 404,
    retryDelay: LATE_MS,
    refetchInterval: ({ state }) => (state.error ? KEEP_MS / 10 : false),
  });

const of = (agent: string) => ({ path: { agent_id: agent } });
const contact = (id: string) => ({ path: { contact_id: id } });

/** The queues for which an agent can call customers. */
export const callQueuesQuery = (agent: string) =>
  queryOptions({
    queryKey: ['call queues', agent],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/callQueues', { params: of(agent), signal })),
  });

export const heartbeatQuery = (agent: string, sessionId: string) =>
  queryOptions({
    queryKey: ['keep', agent, sessionId],
    queryFn: () => body(api.POST('/v1/agents/{agent_id}:keepSession', { params: of(agent), body: { sessionId } })),
    enabled: sessionId !== '',
    // A retry waits until the tab is visible, and holds back every later heartbeat.
    retry: false,
    refetchInterval: ({ state: { data, error } }) =>
      data?.expiresAtMs !== '0' && (error && passing(error) ? KEEP_MS / 3 : KEEP_MS),
    refetchIntervalInBackground: true,
  });

export const desk = {
  signIn: (agent: string) =>
    body(api.POST('/v1/agents/{agent_id}:signIn', { params: of(agent), body: { leaseMs: String(LEASE_MS) } })),
  signOut: (agent: string) =>
    body(api.POST('/v1/agents/{agent_id}:signOut', { params: of(agent), body: { reason: 'desk' } })),
  ready: (agent: string) => body(api.POST('/v1/agents/{agent_id}:goReady', { params: of(agent), body: {} })),
  pause: (agent: string, reason: string, durationMs: string) =>
    body(api.POST('/v1/agents/{agent_id}:goNotReady', { params: of(agent), body: { reason, durationMs } })),
  finish: (agent: string, offerId: string, wrapUpCode: string) =>
    body(api.POST('/v1/agents/{agent_id}:finishWrapUp', { params: of(agent), body: { offerId, wrapUpCode } })),
  extend: (agent: string, offerId: string, byMs: number) =>
    body(api.POST('/v1/agents/{agent_id}:extendWrapUp', { params: of(agent), body: { offerId, byMs: String(byMs) } })),
  take: (agentId: string, id: string) =>
    body(api.POST('/v1/contacts/{contact_id}:take', { params: contact(id), body: { agentId } })),
  decline: (agentId: string, id: string) =>
    body(api.POST('/v1/contacts/{contact_id}:decline', { params: contact(id), body: { agentId } })),
  complete: (agentId: string, id: string, lastSeenNumber?: string, result?: CompletionResult) =>
    body(
      api.POST('/v1/contacts/{contact_id}:complete', {
        params: contact(id),
        body: { agentId, lastSeenNumber, result },
      }),
    ),
  call: (agent: string, wanted: Placed) =>
    body(api.POST('/v1/agents/{agent_id}:call', { params: of(agent), body: wanted })),
  promise: (agent: string, wanted: Promised) =>
    body(api.POST('/v1/agents/{agent_id}/callbacks', { params: of(agent), body: wanted })),
};

export const drafts = new WrapUpDrafts(
  {
    read: ({ agentId, offerId }) =>
      body(api.GET('/v1/agents/{agent_id}/wrapUpDraft', { params: { ...of(agentId), query: { offerId } } })),
    write: ({ agentId, offerId }, draft) =>
      body(api.POST('/v1/agents/{agent_id}:saveWrapUpDraft', { params: of(agentId), body: { offerId, ...draft } })),
    addNote: ({ agentId, offerId }, note) =>
      body(api.POST('/v1/agents/{agent_id}:noteContact', { params: of(agentId), body: { offerId, note } })),
  },
  localStorage,
);
window.addEventListener('storage', (event) => drafts.storageChanged(event));

export const draftOwner = (
  agentId: string,
  { offerId, contactId, companyId }: Omit<DraftOwner, 'agentId'>,
): DraftOwner => ({
  agentId,
  offerId,
  contactId,
  companyId,
});

/** Renders the component again whenever a draft changes. */
export function useDrafts(): WrapUpDrafts {
  useSyncExternalStore(drafts.listen, drafts.version);
  return drafts;
}

export async function endShift({ agentId, slots }: Agent): Promise<void> {
  // The end of a shift ends a wrap-up. What cannot be saved now stays in the browser and is reported.
  await Promise.all(slots.map((slot) => drafts.sync(draftOwner(agentId, slot))));
  await desk.signOut(agentId);
}
