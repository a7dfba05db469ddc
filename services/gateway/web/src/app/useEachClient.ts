/** A page about several clients sends one request for each, so that the gateway's scope, masking and audit apply to each. */

import { useQueries, type QueryKey, type UseQueryOptions } from '@tanstack/react-query';
import { useMemo, useState } from 'react';

import { requestLimiter } from '../api/limiter';
import type { Session } from '../api/session';
import { useClientFilter } from './client';
import { useSession } from './session';

export type Client = Session['companies'][number];

export interface EachClient<T> {
  /** The answers so far, in the order of the clients. A failed refresh keeps the earlier answer. */
  results: (Client & { data: T })[];
  /** The clients whose last request failed. */
  failed: (Client & { error: Error })[];
  /** Whether a client has neither answered nor failed yet. */
  pending: boolean;
  /** Whether every client has answered. Only then does an empty result mean “none”. */
  complete: boolean;
  /** Repeats the failed requests. */
  retry: () => void;
}

/** The chosen client, or else all of the user's. */
export function useClients(): Client[] {
  const { companies } = useSession();
  const chosen = useClientFilter();
  return useMemo(() => companies.filter((it) => !chosen || it.companyId === chosen), [companies, chosen]);
}

/** Runs a query for each of `useClients`, or of `only`, a few at a time. A new key or an unmount aborts the requests. */
export function useEachClient<T, Key extends QueryKey>(
  query: (company: string) => UseQueryOptions<T, Error, T, Key>,
  only?: Client[],
): EachClient<T> {
  const all = useClients();
  const clients = only ?? all;
  const [limited] = useState(requestLimiter);
  const queries = clients.map(({ companyId }): UseQueryOptions<T, Error, T, Key> => {
    const options = query(companyId);
    const { queryFn } = options;
    if (typeof queryFn !== 'function') return options;
    return { ...options, queryFn: (context) => limited(context.signal, async () => queryFn(context)) };
  });
  const reads = useQueries({ queries });
  return {
    results: clients.flatMap((client, index) => {
      const data = reads[index]?.data as T | undefined;
      return data === undefined ? [] : [{ ...client, data }];
    }),
    failed: clients.flatMap((client, index) => {
      const error = reads[index]?.error;
      return error ? [{ ...client, error }] : [];
    }),
    pending: reads.some((it) => it.isLoading),
    complete: reads.every((it) => it.isSuccess),
    retry: () => reads.forEach((it) => it.isError && void it.refetch()),
  };
}
