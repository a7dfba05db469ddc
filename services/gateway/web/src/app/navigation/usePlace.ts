import { useMatches, useSearch } from '@tanstack/react-router';
import { useMemo } from 'react';

import { useClient, useClientFilter } from '../client';
import { useSession } from '../session';
import { groupsOf, type Page } from './groups';
import { addressOf, placeOf, type Query } from './places';

/** The user's groups, the open group and page, and links that keep the client. */
export function usePlace() {
  const who = useSession();
  const groups = useMemo(() => groupsOf(who), [who]);
  const route = useMatches({
    select: (matches) => {
      const last = matches.at(-1);
      // Most of the set-up's sections share one route.
      return (last?.fullPath === '/setup/$section' ? last.pathname : (last?.fullPath ?? '')).replace(/\/$/, '');
    },
  });
  const query: Query = useSearch({ strict: false });
  const [client, filter] = [useClient(), useClientFilter()];
  const linkTo = ({ to, inherits = [] }: Page) =>
    addressOf(to, to.includes('$company') ? client : filter, Object.fromEntries(inherits.map((it) => [it, query[it]])));
  return { groups, route, query, linkTo, ...placeOf(groups, route) };
}
