/** Supervisors' messages to agents. They are polled, because a stream would hold one of the browser's six connections. */

import { queryOptions } from '@tanstack/react-query';

import { randomId } from '../attachments';
import { api, body } from '../client';
import { absent, notInstalled } from '../problem';
import type { components } from '../schema';

export type AgentMessage = components['schemas']['trunkline.channels.v1.AgentMessage'];

const POLL_MS = { usual: 5000, failing: 15_000, unsupported: 300_000 };

const unsupported = (error: unknown) => absent(error) || notInstalled(error);

const list = (agent_id: string, unread: boolean, signal?: AbortSignal) =>
  body(api.GET('/v1/agents/{agent_id}/messages', { params: { path: { agent_id }, query: { unread } }, signal }));

export const agentMessagesQuery = (agentId: string, which: 'unread' | 'all') =>
  queryOptions({
    queryKey: ['agent messages', agentId, which],
    queryFn: async ({ signal }) => (await list(agentId, which === 'unread', signal)).messages,
    retry: false,
    refetchInterval: ({ state: { error } }) =>
      POLL_MS[unsupported(error) ? 'unsupported' : error ? 'failing' : 'usual'],
    refetchIntervalInBackground: which === 'unread',
    refetchOnWindowFocus: ({ state }) => !unsupported(state.error),
  });

/** Whether the cluster runs the service of messages. A request about any agent tells. */
export const messagesInstalledQuery = (agentId: string) =>
  queryOptions({
    queryKey: ['agent messages installed'],
    queryFn: () => list(agentId, true).then(Boolean, (error: unknown) => !unsupported(error)),
    staleTime: POLL_MS.unsupported,
  });

/** By agent, the last attempt that failed. It may have been stored, so the same text goes under the same id again. */
const attempts = new Map<string, { text: string; commandId: string }>();

export async function sendAgentMessage(agent_id: string, text: string, author: string): Promise<void> {
  const last = attempts.get(agent_id);
  const attempt = last?.text === text ? last : { text, commandId: `cmd_${randomId()}` };
  attempts.set(agent_id, attempt);
  await body(
    api.POST('/v1/agents/{agent_id}/messages', { params: { path: { agent_id } }, body: { ...attempt, author } }),
  );
  attempts.delete(agent_id);
}

export const confirmAgentMessage = (agent_id: string, number: string) =>
  body(
    api.POST('/v1/agents/{agent_id}/messages/{number}:confirm', { params: { path: { agent_id, number } }, body: {} }),
  );
