/** The client filter is in the address: in the path of a client's own pages, and in the query of all others. */

import { useParams, useSearch } from '@tanstack/react-router';

import { useSession } from './session';

/** Takes the client's place in a path while none is chosen. No company has this id. */
export const ALL_CLIENTS = 'all';

/** The chosen client. A user with one client has no filter. */
export function useClientFilter(): string | undefined {
  const { companies } = useSession();
  const inPath = useParams({ strict: false, select: (it) => it.company });
  const inQuery = useSearch({ strict: false, select: (it) => it.client });
  return companies.length > 1 ? companies.find((it) => it.companyId === (inPath ?? inQuery))?.companyId : undefined;
}

/** The client that a page shows: the chosen one or the only one. Empty otherwise. */
export function useClient(): string {
  const [only, second] = useSession().companies;
  return (useClientFilter() ?? (!second && only?.companyId)) || '';
}
