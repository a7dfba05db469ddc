/** The kinds that the server searches. A new text needs a new mount, which aborts the old requests. */

import { useId } from 'react';

import { api, body } from '../../../api/client';
import { absent } from '../../../api/problem';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { may, useSession } from '../../session';
import type { Client } from '../../useEachClient';
import { addressOf } from '../places';
import { callerDigits, CONTACT_ID, isPhoneNumber } from '../useResults';
import type { Section } from './hits';
import { sizeOf, usePagedSection, type Search } from './usePagedSection';
import { useThreadSections } from './useThreadSections';

export function useServerSections(query: string, clients: Client[]): Section[] {
  const t = useText();
  const who = useSession();
  const severalClients = clients.length > 1;
  // Keys that no later search has, so that the cache cannot show an erased person.
  const [callsKey, transcriptsKey] = [useId(), useId()];
  const byId = CONTACT_ID.test(query);
  const byWords = query !== '' && !byId;
  const caller = isPhoneNumber(query) && !who.callersMasked ? query : '';

  const { customers, cases, messages } = useThreadSections(byWords && may(who, 'threads') ? query : '', clients, {
    send: (company_id, search, signal) => {
      const request = { params: { path: { company_id } }, body: { ...search, eachThread: who.limited }, signal };
      return body(api.POST('/v1/companies/{company_id}/threads:search', request));
    },
    address: (it, kind) => {
      const path = it.contacts[0] ? `calls/${it.contacts[0].contactId}` : `threads/${it.threadId}`;
      return addressOf(`/$company/${path}`, it.companyId, kind === 'messages' ? { message: it.messageNumber } : {});
    },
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
    customers,
    cases,
    usePagedSection(
      clients,
      'calls',
      callsKey,
      may(who, 'contacts') && (byId ? severalClients : caller !== '') && calls,
    ),
    messages,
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
