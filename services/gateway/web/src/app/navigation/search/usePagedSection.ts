import { useEffect, useState } from 'react';

import { notInstalled } from '../../../api/problem';
import { useEachClient, type Client, type EachClient } from '../../useEachClient';
import { merged, type HitPage, type Kind, type Section } from './hits';

type Answer = Partial<Record<Kind, HitPage>>;
export type Search = (company_id: string, pageToken: string, signal: AbortSignal) => Promise<Answer>;

/** Every search is an entry in each client's audit log, so it waits for a pause in typing. */
const DEBOUNCE_MS = 400;
const INCOMPLETE_MS = [2000, 4000, 8000, 16_000, 32_000, 64_000];

export const sizeOf = (pageToken: string): number => (pageToken ? 20 : 5);

/** Kinds with the same `key` share the request for their first pages. */
export function usePagedSection(clients: Client[], kind: Kind, key: string, search: Search | false): Section {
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
