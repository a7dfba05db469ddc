/** Where a route is in the navigation, and the addresses that lead to its pages. */

import { ALL_CLIENTS } from '../client';
import type { Group, Page } from './groups';

export type Query = Record<string, string | undefined>;

export interface Address {
  to: string;
  search: Query;
}

export interface Place {
  group: Group;
  page: Page;
}

/** Values of a query that name something of one client. */
const OF_ONE_CLIENT = new Set(['queue', 'agent', 'term', 'result', 'reason', 'list', 'id', 'asof']);

/** The pages that have saved views: the server's name of each, and its route. */
export const VIEW_PAGES = [
  { page: 'contacts', to: '/$company/calls' },
  { page: 'reports', to: '/$company/reports' },
];

export const placesOf = (groups: Group[]): Place[] =>
  groups.flatMap((group) => group.pages.map((page) => ({ group, page })));

export function placeOf(groups: Group[], route: string): Place | undefined {
  const places = placesOf(groups);
  return places.find(({ page }) => page.to === route) ?? places.find(({ page }) => page.details?.includes(route));
}

export function addressOf(route: string, client: string | undefined, search: Query = {}): Address {
  const to = route.replace('$company', client || ALL_CLIENTS);
  return { to, search: { ...search, client: to === route ? client : undefined } };
}

/** Where a change of the client leads: to the same page with its period and filters, or from a detail to its list. */
export function withClient(page: Page | undefined, route: string, query: Query, client: string | undefined): Address {
  if (!page) return addressOf('/', client);
  if (!page.client) return addressOf(route, client, query);
  const kept = Object.entries(query).filter(([name]) => page.to === route && !OF_ONE_CLIENT.has(name));
  return addressOf(page.to, client, Object.fromEntries(kept));
}
