/** The stored secrets of inboxes, trunks and webhooks. No route returns a value. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';

export const secretsQuery = queryOptions({
  queryKey: ['secrets'],
  queryFn: async ({ signal }) => (await body(api.GET('/v1/secrets', { signal }))).secrets,
  refetchInterval: unlessAbsent(30_000),
});

export const providerFaultsQuery = queryOptions({
  queryKey: ['provider-faults'],
  queryFn: ({ signal }) => body(api.GET('/v1/floor/provider-faults', { signal })),
  refetchInterval: unlessAbsent(5000),
});

export const storeSecret = (name: string, value: string) =>
  body(api.PUT('/v1/secrets/{name}', { params: { path: { name } }, body: { value } }));

export const removeSecret = (name: string) => body(api.DELETE('/v1/secrets/{name}', { params: { path: { name } } }));
