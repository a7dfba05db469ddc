/** Threads, as an agent works on them and as the page of a contact shows them. */

import { queryOptions } from '@tanstack/react-query';

import { api, body, fetchSigned } from '../client';
import { Problem } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Thread = Schemas['trunkline.channels.v1.Thread'];
export type ThreadMessage = Schemas['trunkline.channels.v1.Message'];
export type CannedReply = Schemas['trunkline.channels.v1.DeskCannedReply'];
export type Template = Schemas['trunkline.channels.v1.Template'];
export type Case = Schemas['trunkline.channels.v1.Case'];
export type TimelineItem = Schemas['trunkline.channels.v1.TimelineItem'];
export type CustomerTimeline = Schemas['trunkline.channels.v1.GetTimelineResponse'];
export type MailSuggestion = Schemas['trunkline.channels.v1.GetMailDraftResponse'];
export type Reply = Schemas['trunkline.channels.v1.SendReplyRequest'];
type CaseChange = Schemas['trunkline.channels.v1.SaveCaseRequest'];
type Link = Schemas['trunkline.channels.v1.LinkCustomerRequest'];

export interface Transcript {
  thread?: Thread;
  messages: ThreadMessage[];
}

/** Where the files and the HTML of a thread's messages come from. */
export interface MessageSource {
  key: string;
  file: (number: string, index: number | 'original') => Promise<Blob>;
  html: (number: string) => Promise<{ html: string; blockedImageCount: number }>;
  /** Whether the raw e-mail can be downloaded. */
  originals: boolean;
}

const RETRY_MS = 2000;
const TIMELINE_RETRY_MS = 10_000;

/** Reads the pages that follow the `known` messages. */
export async function allPages(
  known: ThreadMessage[],
  page: (afterNumber: string) => Promise<Transcript & { truncated: boolean }>,
): Promise<Transcript> {
  for (const messages = [...known]; ;) {
    const { thread, messages: more, truncated } = await page(messages.at(-1)?.number ?? '0');
    messages.push(...more);
    if (thread?.state === 'THREAD_STATE_ERASED') return { thread, messages: [] };
    if (!truncated || more.length === 0) return { thread, messages };
  }
}

/** The messages before the first one whose delivery status can still change. */
function settled(messages: ThreadMessage[]): ThreadMessage[] {
  const open = messages.findIndex((it) => !['DELIVERY_STATUS_UNSPECIFIED', 'DELIVERY_STATUS_READ'].includes(it.status));
  return open < 0 ? messages : messages.slice(0, open);
}

async function download(path: string): Promise<Blob> {
  const response = await fetchSigned(new Request(path, { cache: 'no-store' }));
  if (!response.ok) throw await Problem.of(response);
  return response.blob();
}

/** An agent’s source of files, which includes raw e-mails. `at` is the path above `/messages`. */
export const agentSource = (key: string, at: string, html: MessageSource['html'], query = ''): MessageSource => ({
  key,
  html,
  originals: true,
  file: (number, index) =>
    download(`${at}/messages/${number}/file?${index === 'original' ? 'original=true' : `fileIndex=${index}`}${query}`),
});

/** What an agent reads and does about one contact. `threadId` names another thread on the customer's timeline. */
export function deskThread(agent_id: string, contact_id: string, threadId = '') {
  const path = { agent_id, contact_id };
  const key = ['desk thread', agent_id, contact_id];
  const AT = '/v1/agents/{agent_id}/contacts/{contact_id}';
  const source = agentSource(
    `${contact_id} ${threadId}`,
    `/v1/agents/${agent_id}/contacts/${contact_id}`,
    (number) =>
      body(api.GET(`${AT}/messages/{number}/html`, { params: { path: { ...path, number }, query: { threadId } } })),
    `&threadId=${threadId}`,
  );
  return {
    source,
    messages: queryOptions({
      queryKey: [...key, 'messages', threadId],
      queryFn: ({ client, queryKey, signal }): Promise<Transcript> =>
        allPages(settled(client.getQueryData<Transcript>(queryKey)?.messages ?? []), (afterNumber) =>
          body(api.GET(`${AT}/thread`, { params: { path, query: { afterNumber, threadId } }, signal })),
        ),
      refetchInterval: ({ state }) => (state.error && state.data ? RETRY_MS : false),
    }),
    cannedReplies: queryOptions({
      queryKey: [...key, 'canned replies'],
      queryFn: ({ signal }) => body(api.GET(`${AT}/cannedReplies`, { params: { path }, signal })),
    }),
    /** How an e-mail about a message begins. Each newer message may change that. */
    mailSuggestion: (answeredNumber: string, lastNumber: string) =>
      queryOptions({
        queryKey: [...key, 'mail', answeredNumber, lastNumber],
        queryFn: ({ signal }) =>
          body(api.GET(`${AT}/mailDraft`, { params: { path, query: { answeredNumber } }, signal })),
        refetchInterval: ({ state }) => (state.error ? TIMELINE_RETRY_MS : false),
      }),
    timeline: queryOptions({
      queryKey: [...key, 'timeline'],
      queryFn: ({ signal }) => body(api.GET(`${AT}/timeline`, { params: { path }, signal })),
      refetchInterval: ({ state }) => (state.error || state.data?.callsMissing ? TIMELINE_RETRY_MS : false),
    }),
    /** The common beginning of the keys above. */
    key,
    reply: (reply: Reply) => body(api.POST(`${AT}:reply`, { params: { path }, body: reply })),
    addNote: (commandId: string, text: string) =>
      body(api.POST(`${AT}:addNote`, { params: { path }, body: { commandId, text } })),
    resend: (number: string) => body(api.POST(`${AT}:resend`, { params: { path }, body: { number } })),
    typing: () => body(api.POST(`${AT}:typing`, { params: { path }, body: {} })),
    link: (link: Link) => body(api.POST(`${AT}:link`, { params: { path }, body: link })),
    saveCase: (change: CaseChange) => body(api.POST(`${AT}/case`, { params: { path }, body: change })),
  };
}

export type DeskThread = ReturnType<typeof deskThread>;

/** The thread of a contact; `withNotes` for the operator's staff. Each reading is audited, so it is not repeated. */
export const transcriptQuery = (company_id: string, contact_id: string, withNotes: boolean) =>
  queryOptions({
    queryKey: ['transcript', company_id, contact_id, withNotes],
    queryFn: ({ signal }) =>
      allPages([], (afterNumber) => {
        const params = { path: { company_id, contact_id }, query: { afterNumber } };
        return withNotes
          ? body(api.GET('/v1/contacts/{contact_id}/transcript', { params, signal }))
          : body(api.GET('/v1/companies/{company_id}/contacts/{contact_id}/transcript', { params, signal }));
      }),
    refetchOnWindowFocus: false,
  });

export const threadQuery = (company_id: string, thread_id: string) =>
  queryOptions({
    queryKey: ['thread', company_id, thread_id],
    queryFn: ({ signal }) =>
      allPages([], (afterNumber) => {
        const params = { path: { company_id, thread_id }, query: { afterNumber } };
        return body(api.GET('/v1/companies/{company_id}/threads/{thread_id}', { params, signal }));
      }),
    refetchOnWindowFocus: false,
    gcTime: 0,
  });

export const transcriptSource = ({ companyId, threadId }: Pick<Thread, 'companyId' | 'threadId'>): MessageSource => ({
  key: threadId,
  originals: false,
  file: (number, index) =>
    download(`/v1/companies/${companyId}/threads/${threadId}/messages/${number}/file?fileIndex=${index}`),
  html: (number) => {
    const path = { company_id: companyId, thread_id: threadId, number };
    return body(api.GET('/v1/companies/{company_id}/threads/{thread_id}/messages/{number}/html', { params: { path } }));
  },
});
