/** Saved views at the gateway, and their addresses. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../../../api/client';
import type { components } from '../../../api/schema';
import { addressOf, type Address, type Query } from '../places';

export type View = components['schemas']['trunkline.directory.v1.ListedView'];
export type ViewFilters = Pick<View, 'companyId' | 'query'>;

export const viewsQuery = queryOptions({
  queryKey: ['views'],
  queryFn: async ({ signal }) => (await body(api.GET('/v1/views', { signal }))).views,
  refetchInterval: ({ state }) => (state.error ? 5000 : 60_000),
});

export const saveView = (view: Omit<View, 'editable'>) => body(api.POST('/v1/views', { body: view }));

export const deleteView = (view_id: string) =>
  body(api.DELETE('/v1/views/{view_id}', { params: { path: { view_id } } }));

/** The query that a view stores. It is sorted, so that equal filters are equal texts. */
export function storedQuery(query: Query): string {
  const stored = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value && /^[a-z]+$/i.test(name) && name !== 'caller' && name !== 'client') stored.set(name, value);
  }
  stored.sort();
  return String(stored);
}

/** The router would keep the zone of the open page, which changes the view's days. */
export const addressOfView = (route: string, { companyId, query }: ViewFilters): Address =>
  addressOf(route, companyId, { zone: undefined, ...Object.fromEntries(new URLSearchParams(query)) });
