import { useId } from 'react';

import type { components } from '../../../api/schema';
import { phone } from '../../../format/names';
import { searchKey } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { useSession } from '../../session';
import type { Client } from '../../useEachClient';
import { isPhoneNumber } from '../useResults';
import type { Hit, Section, ThreadHit } from './hits';
import { sizeOf, usePagedSection, type Search } from './usePagedSection';

type Schemas = components['schemas'];
type ThreadKind = 'customers' | 'cases' | 'messages';
type Request = Omit<Schemas['trunkline.channels.v1.SearchThreadsRequest'], 'eachThread'>;
type Response = Schemas['trunkline.channels.v1.SearchThreadsResponse'];

/** What differs between the header's search and an agent's. */
interface ThreadSearch {
  send: (company_id: string, request: Request, signal: AbortSignal) => Promise<Response>;
  address: (of: ThreadHit, kind: ThreadKind) => Hit['address'];
  /** Whether a customer is listed once for each thread. */
  eachThread?: boolean;
}

const THREAD_KINDS = {
  customers: 'SEARCH_KIND_CUSTOMERS',
  cases: 'SEARCH_KIND_CASES',
  messages: 'SEARCH_KIND_MESSAGES',
} as const;

const joined = (...parts: string[]) => parts.filter(Boolean).join(' · ');

/** Customers, cases and messages. An empty query sends no request, and a new one needs a new mount. */
export function useThreadSections(query: string, clients: Client[], search: ThreadSearch): Record<ThreadKind, Section> {
  const t = useText();
  const { callersMasked } = useSession();
  // A key that no later search has, so that the cache cannot show an erased person.
  const threadsKey = useId();
  const caller = isPhoneNumber(query) && !callersMasked ? query : '';
  // As the portal prints it: “Case 2”.
  const [, label = '', digits] = /^(\p{L}*)[\s#№]*(\d+)$/u.exec(query) ?? [];
  const caseNumber = ['', searchKey(t('case.number', { number: '' })).trim()].includes(searchKey(label))
    ? digits
    : undefined;

  const threadHit = (kind: ThreadKind, it: ThreadHit): Hit => {
    const [channel, from] = [t('thread.channel', { kind: it.inboxKind }), phone(it.customerAddress)];
    const customer = it.customerName || from || t('desk.customer');
    const status = t('case.status', { status: it.caseStatus.replace('CASE_STATUS_', '').toLowerCase() });
    const address = (it.customerName && from) || channel;
    const { key, ...texts } = {
      customers: search.eachThread
        ? { key: it.threadId, title: joined(customer, it.subject), detail: address }
        : { key: it.customerId || it.threadId, title: customer, detail: address },
      cases: { key: it.caseNumber, title: `${it.caseNumber} ${it.subject}`, detail: joined(customer, status) },
      messages: { key: it.threadId, title: it.excerpt || it.subject, detail: joined(customer, channel) },
    }[kind];
    return {
      ...texts,
      id: `${kind}-${it.companyId}-${key}`,
      atMs: Number(it.atMs),
      exact: kind === 'cases' && it.caseNumber === caseNumber,
      address: search.address(it, kind),
      thread: it,
    };
  };
  const threads = (paged: ThreadKind): Search | false =>
    query !== '' &&
    (async (company_id, pageToken, signal) => {
      const next = pageToken ? { pageToken, kind: THREAD_KINDS[paged] } : {};
      const request = { query: caseNumber ?? query, caller, pageSize: sizeOf(pageToken), ...next };
      const found = await search.send(company_id, request, signal);
      const page = (kind: ThreadKind) => ({
        hits: found[kind]?.hits.map((it) => threadHit(kind, it)) ?? [],
        nextPageToken: found[kind]?.nextPageToken ?? '',
        incomplete: found.incomplete,
      });
      return { customers: page('customers'), cases: page('cases'), messages: page('messages') };
    });
  return {
    customers: usePagedSection(clients, 'customers', threadsKey, threads('customers')),
    cases: usePagedSection(clients, 'cases', threadsKey, threads('cases')),
    messages: usePagedSection(clients, 'messages', threadsKey, threads('messages')),
  };
}
