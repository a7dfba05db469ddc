/** The cases and threads that an agent reaches outside of contacts. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components, operations } from '../schema';
import { CASE_LISTS_KEY } from './caseCounts';
import { agentSource, allPages, type MessageSource } from './threads';

type Schemas = components['schemas'];
export type CaseRow = Schemas['trunkline.channels.v1.CaseRow'];
export type CaseChange = Schemas['trunkline.channels.v1.ChangeCaseRequest'];
type CaseFilter = NonNullable<operations['ListDeskCases']['parameters']['query']>;

/** The keys of the threads that an agent reads without a contact begin with this. */
export const CASE_THREAD_KEY = 'case thread';
const AT = '/v1/agents/{agent_id}/threads/{thread_id}';
const REFRESH_MS = 30_000;

export const casesQuery = (agent_id: string, filter: CaseFilter) =>
  infiniteQueryOptions({
    queryKey: [CASE_LISTS_KEY, agent_id, filter],
    queryFn: ({ signal, pageParam }) => {
      const params = { path: { agent_id }, query: { ...filter, pageToken: pageParam } };
      return body(api.GET('/v1/agents/{agent_id}/cases', { params, signal }));
    },
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
    refetchInterval: REFRESH_MS,
  });

/** The first of the agents that may own a thread's case and have `query` in their name. */
export const caseOwnersQuery = (agent_id: string, thread_id: string, query: string, pageSize: number) =>
  queryOptions({
    queryKey: ['case owners', agent_id, thread_id, query, pageSize],
    queryFn: ({ signal }) =>
      body(api.GET(`${AT}/owners`, { params: { path: { agent_id, thread_id }, query: { query, pageSize } }, signal })),
  });

/** The e-mail inboxes from which the agent may write first. */
export const mailboxesQuery = (agent_id: string) =>
  queryOptions({
    queryKey: ['mailboxes', agent_id],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/agents/{agent_id}/mailboxes', { params: { path: { agent_id } }, signal })),
  });

export const startMailThread = (agent_id: string, mail: Schemas['trunkline.channels.v1.StartMailThreadRequest']) =>
  body(api.POST('/v1/agents/{agent_id}/threads', { params: { path: { agent_id } }, body: mail }));

export const searchDeskThreads = (
  agent_id: string,
  search: Schemas['trunkline.channels.v1.SearchDeskThreadsRequest'],
  signal: AbortSignal,
) => body(api.POST('/v1/agents/{agent_id}/threads:search', { params: { path: { agent_id } }, body: search, signal }));

/** What an agent reads and does about one thread without a contact. */
export function caseThread(agent_id: string, thread_id: string) {
  const path = { agent_id, thread_id };
  const html: MessageSource['html'] = (number) =>
    body(api.GET(`${AT}/messages/{number}/html`, { params: { path: { ...path, number } } }));
  return {
    source: agentSource(thread_id, `/v1/agents/${agent_id}/threads/${thread_id}`, html),
    /** Each reading is audited, so it is not polled. */
    messages: queryOptions({
      queryKey: [CASE_THREAD_KEY, agent_id, thread_id],
      queryFn: async ({ signal }) => {
        const page = (afterNumber: string) => body(api.GET(AT, { params: { path, query: { afterNumber } }, signal }));
        const first = await page('0');
        return first.truncated ? { ...first, ...(await allPages(first.messages, page)) } : first;
      },
      refetchOnWindowFocus: false,
    }),
    change: (change: CaseChange) => body(api.POST(`${AT}/case`, { params: { path }, body: change })),
    work: () => body(api.POST(`${AT}:work`, { params: { path }, body: {} })),
    merge: (targetThreadId: string) => body(api.POST(`${AT}:merge`, { params: { path }, body: { targetThreadId } })),
    unmerge: () => body(api.POST(`${AT}:unmerge`, { params: { path }, body: {} })),
    split: (number: string, subject: string, commandId: string) =>
      body(api.POST(`${AT}:split`, { params: { path }, body: { number, subject, commandId } })),
    changeCustomer: (address: string, name: string) =>
      body(api.POST(`${AT}/customer`, { params: { path }, body: { address, name } })),
    block: (blocked: boolean) => body(api.POST(`${AT}:block`, { params: { path }, body: { blocked } })),
  };
}
