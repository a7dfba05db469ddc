/** The names that the operator gave to agents, queues, companies and skills. */

import { queryOptions, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { api, body } from './client';

const STALE_MS = 60_000;

/** The names that one company may see; the operator's when `company` is empty. */
export const namesQuery = (company = '') =>
  queryOptions({
    queryKey: ['names', company],
    queryFn: ({ signal }) =>
      company
        ? body(api.GET('/v1/companies/{company_id}/names', { params: { path: { company_id: company } }, signal }))
        : body(api.GET('/v1/names', { signal })),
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
