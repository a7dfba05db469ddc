import { useSearch } from '@tanstack/react-router';

import { useClientFilter } from '../../app/client';

/** The client whose cases are shown. An agent's session names no clients, so the page has a filter of its own, `of`. */
export function useCaseClient(): string | undefined {
  const own = useSearch({ strict: false, select: (it) => it.of });
  return useClientFilter() ?? own;
}
