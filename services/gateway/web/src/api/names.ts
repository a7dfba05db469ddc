/** The names that the operator gave to agents, queues, companies and skills. */

import { queryOptions, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { fetchSigned } from './client';
import { Problem } from './problem';

const STALE_MS = 60_000;

interface Names {
  names: { id: string; name: string }[];
}

/** The names that one company may see; the operator's when `company` is empty. */
export const namesQuery = (company = '') =>
  queryOptions({
    queryKey: ['names', company],
    queryFn: async ({ signal }): Promise<Names> => {
      const path = company ? `/v1/companies/${encodeURIComponent(company)}/names` : '/v1/names';
      const response = await fetchSigned(new Request(path, { signal, cache: 'no-store' }));
      if (!response.ok) throw await Problem.of(response);
      return (await response.json()) as Names;
    },
    staleTime: STALE_MS,
    refetchInterval: STALE_MS,
  });

/** Looks up the name of an id. An id whose name is not known is shown unchanged. */
export function useNames(company = ''): (id: string) => string {
  const { data } = useQuery(namesQuery(company));
  return useMemo(() => {
    const names = new Map(data?.names.map((it) => [it.id, it.name]));
    return (id) => names.get(id) || id;
  }, [data]);
}
