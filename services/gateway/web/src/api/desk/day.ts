/** What an agent reads beside the contact in hand: colleagues, queues, the day so far and callbacks. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type TransferTargets = Schemas['trunkline.reporting.v1.ListTransferTargetsResponse'];
export type Colleague = Schemas['trunkline.reporting.v1.Colleague'];
export type AgentDay = Schemas['trunkline.reporting.v1.GetAgentDayResponse'];

/** Reporting usually has a change within this time. */
export const REPORTED_MS = 1500;
const PRESENCE_MS = 2000;
const QUEUES_MS = 5000;
/** The desk also asks again whenever one of its contacts ends. */
const DAY_MS = 300_000;
const CALLBACKS_MS = 15_000;

const of = (agent_id: string) => ({ path: { agent_id } });

/** Without `contactId` there are no queues. */
export const transferTargetsQuery = (agent: string, contactId: string, search: string) =>
  queryOptions({
    queryKey: ['transfer targets', agent, contactId, search],
    queryFn: ({ signal }) => {
      const params = { ...of(agent), query: { contactId, search } };
      return body(api.GET('/v1/agents/{agent_id}/transferTargets', { params, signal }));
    },
    staleTime: PRESENCE_MS,
    refetchInterval: PRESENCE_MS,
    gcTime: PRESENCE_MS,
  });

export const agentQueuesQuery = (agent: string) =>
  queryOptions({
    queryKey: ['agent queues', agent],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/queues', { params: of(agent), signal })),
    refetchInterval: QUEUES_MS,
  });

/** The common beginning of the keys of the day and the callbacks. */
export const dayKey = (agent: string) => ['agent day', agent];

export const agentDayQuery = (agent: string) =>
  queryOptions({
    queryKey: [...dayKey(agent), 'figures'],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/day', { params: of(agent), signal })),
    refetchInterval: DAY_MS,
    refetchOnWindowFocus: false,
  });

export const agentCallbacksQuery = (agent: string) =>
  queryOptions({
    queryKey: [...dayKey(agent), 'callbacks'],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/callbacks', { params: of(agent), signal })),
    refetchInterval: CALLBACKS_MS,
  });
