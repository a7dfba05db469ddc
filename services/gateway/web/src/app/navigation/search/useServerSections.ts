/** The kinds that the server searches. A new text needs a new mount, which aborts the old requests. */

import { useEffect, useId, useState } from 'react';

import { api, body } from '../../../api/client';
import { absent, notInstalled } from '../../../api/problem';
import type { components } from '../../../api/schema';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { searchKey } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { may, useSession } from '../../session';
import { useEachClient, type Client, type EachClient } from '../../useEachClient';
import { addressOf } from '../places';
import { callerDigits, CONTACT_ID, isPhoneNumber } from '../useResults';
import { merged, type Hit, type HitPage, type Kind, type Section } from './hits';

type ThreadHit = components['schemas']['trunkline.channels.v1.ThreadHit'];
type ThreadKind = 'customers' | 'cases' | 'messages';
type Answer = Partial<Record<Kind, HitPage>>;
type Search = (company_id: string, pageToken: string, signal: AbortSignal) => Promise<Answer>;

/** Every search is an entry in each client's audit log, so it waits for a pause in typing. */
const DEBOUNCE_MS = 400;
const INCOMPLETE_MS = [2000, 4000, 8000, 16_000, 32_000, 64_000];
const THREAD_KINDS = {
  customers: 'SEARCH_KIND_CUSTOMERS',
  cases: 'SEARCH_KIND_CASES',
  messages: 'SEARCH_KIND_MESSAGES',
} as const;

const sizeOf = (pageToken: string) => (pageToken ? 20 : 5);
const joined = (...parts: string[]) => parts.filter(Boolean).join(' · ');

export function useServerSections(query: string, clients: Client[]): Section[] {
  const t = useText();
  const who = useSession();
  const severalClients = clients.length > 1;
  // Keys that no later search has, so that the cache cannot show an erased person.
  const [threadsKey, callsKey, transcriptsKey] = [useId(), useId(), useId()];
  const byId = CONTACT_ID.test(query);
  const byWords = query !== '' && !byId;
  const caller = isPhoneNumber(query) && !who.callersMasked ? query : '';
  // As the portal prints it: “Case 2”.
  const [, label = '', digits] = /^(\p{L}*)[\s#№]*(\d+)$/u.exec(query) ?? [];
  const caseNumber = ['', searchKey(t('case.number', { number: '' })).trim()].includes(searchKey(label))
    ? digits
    : undefined;

  const threadHit = (kind: ThreadKind, it: ThreadHit): Hit => {
    const [channel, from] = [t('thread.channel', { kind: it.inboxKind }), phone(it.customerAddress)];
    const customer = it.customerName || from || t('desk.customer');
    const status = t('case.status', { status: it.caseStatus.replace('CASE_STATUS_', '').toLowerCase() });
    const path = it.contacts[0] ? `calls/${it.contacts[0].contactId}` : `threads/${it.threadId}`;
    const { key, ...texts } = {
      customers: { key: it.customerId || it.threadId, title: customer, detail: (it.customerName && from) || channel },
      cases: { key: it.caseNumber, title: `${it.caseNumber} ${it.subject}`, detail: joined(customer, status) },
      messages: { key: it.threadId, title: it.excerpt || it.subject, detail: joined(customer, channel) },
    }[kind];
    return {
      ...texts,
      id: `${kind}-${it.companyId}-${key}`,
      atMs: Number(it.atMs),
      exact: kind === 'cases' && it.caseNumber === caseNumber,
      address: addressOf(`/$company/${path}`, it.companyId, kind === 'messages' ? { message: it.messageNumber } : {}),
    };
  };
  const threads = (paged: ThreadKind): Search | false =>
    byWords &&
    may(who, 'threads') &&
    (async (company_id, pageToken, signal) => {
      const next = pageToken ? { pageToken, kind: THREAD_KINDS[paged] } : {};
      const request = {
        params: { path: { company_id } },
        body: { query: caseNumber ?? query, caller, eachThread: who.limited, pageSize: sizeOf(pageToken), ...next },
      };
      const found = await body(api.POST('/v1/companies/{company_id}/threads:search', { ...request, signal }));
      const page = (kind: ThreadKind) => ({
        hits: found[kind]?.hits.map((it) => threadHit(kind, it)) ?? [],
        nextPageToken: found[kind]?.nextPageToken ?? '',
        incomplete: found.incomplete,
      });
      return { customers: page('customers'), cases: page('cases'), messages: page('messages') };
    });

  const calls: Search = async (company_id, pageToken, signal) => {
    const params = {
      path: { company_id },
      query: { caller: callerDigits(caller), pageToken, pageSize: sizeOf(pageToken) },
    };
    const { contacts, nextPageToken } = byId
      ? { contacts: await contactsWithId(company_id, query, signal), nextPageToken: '' }
      : await body(api.GET('/v1/companies/{company_id}/contacts', { params, signal }));
    const hits = contacts.map((it) => ({
      id: `calls-${company_id}-${it.contactId}`,
      title: phone(it.caller) || t('call.title'),
      detail: it.talkedMs === '0' ? '' : t('search.talked', { time: duration(Number(it.talkedMs)) }),
      atMs: Number(it.arrivedAtMs),
      address: addressOf(`/$company/calls/${it.contactId}`, company_id),
    }));
    return { calls: { hits, nextPageToken } };
  };

  const transcripts: Search = async (company_id, pageToken, signal) => {
    const request = { params: { path: { company_id } }, body: { query, pageToken }, signal };
    const found = await body(api.POST('/v1/companies/{company_id}/transcripts:search', request));
    const hits = found.hits.map(({ contactId, recording, arrivedAtMs, lines: [line] }) => ({
      id: `transcripts-${contactId}-${recording}`,
      title: line?.text ?? '',
      detail: t('search.saidAt', { time: duration(Number(line?.fromMs ?? 0)) }),
      atMs: Number(arrivedAtMs),
      address: addressOf(`/$company/calls/${contactId}`, company_id, {
        recording: String(recording),
        at: line?.fromMs,
      }),
    }));
    return { transcripts: { ...found, hits } };
  };

  return [
    usePagedSection(clients, 'customers', threadsKey, threads('customers')),
    usePagedSection(clients, 'cases', threadsKey, threads('cases')),
    usePagedSection(
      clients,
      'calls',
      callsKey,
      may(who, 'contacts') && (byId ? severalClients : caller !== '') && calls,
    ),
    usePagedSection(clients, 'messages', threadsKey, threads('messages')),
    usePagedSection(clients, 'transcripts', transcriptsKey, byWords && may(who, 'listen') && transcripts),
  ];
}

async function contactsWithId(company_id: string, contact_id: string, signal: AbortSignal) {
  const params = { path: { company_id, contact_id } };
  return body(api.GET('/v1/companies/{company_id}/contacts/{contact_id}', { params, signal })).then(
    ({ contact }) => (contact ? [contact] : []),
    (error: unknown) => (absent(error) ? [] : Promise.reject(error)),
  );
}

/** Kinds with the same `key` share the request for their first pages. */
function usePagedSection(clients: Client[], kind: Kind, key: string, search: Search | false): Section {
  const [earlier, setEarlier] = useState<Record<string, HitPage | undefined>>({});
  const [typing, setTyping] = useState(true);
  useEffect(() => {
    const timer = setTimeout(() => setTyping(false), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, []);
  const read = useEachClient<Answer, string[]>(
    (company) => {
      const token = earlier[company]?.nextPageToken ?? '';
      return {
        queryKey: ['search', key, company, token && kind, token],
        queryFn: ({ signal }) =>
          search ? search(company, token, signal).catch((it) => (notInstalled(it) ? {} : Promise.reject(it))) : {},
        gcTime: 0,
        staleTime: Infinity,
        retry: false,
        retryOnMount: false,
        refetchOnWindowFocus: false,
        refetchInterval: ({ state }) =>
          !state.error && state.data?.[kind]?.incomplete && INCOMPLETE_MS[state.dataUpdateCount - 1],
      };
    },
    search && !typing ? clients : [],
  );
  const pages = clients.map(({ companyId, companyName }) => {
    const [before, last] = [earlier[companyId], read.results.find((it) => it.companyId === companyId)?.data[kind]];
    return {
      companyId,
      hits: [...(before?.hits ?? []), ...(last?.hits ?? []).map((it) => Object.assign({ client: companyName }, it))],
      nextPageToken: (last ?? before)?.nextPageToken ?? '',
      incomplete: before?.incomplete || last?.incomplete,
    };
  });
  const unfinished = pages.filter((it) => it.nextPageToken).map((it) => [it.companyId, it]);
  return {
    kind,
    ...merged(pages),
    pending: search && (typing || read.pending),
    incomplete: pages.some((it) => it.incomplete),
    failure: failureOf(read, clients.length),
    loadMore: unfinished.length > 0 ? () => setEarlier({ ...earlier, ...Object.fromEntries(unfinished) }) : undefined,
  };
}

export function failureOf({ failed, retry }: EachClient<unknown>, clientCount: number): Section['failure'] {
  const clients = failed.length < clientCount ? failed.map((it) => it.companyName) : [];
  return failed[0] && { error: failed[0].error, clients, retry };
}
