/** One day of a client: its forecast and staffing, and the callers who gave up. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components, paths } from '../schema';

type Schemas = components['schemas'];
export type Intraday = Schemas['trunkline.reporting.v1.GetIntradayResponse'];
export type Interval = Schemas['trunkline.reporting.v1.IntradayInterval'];
export type ServiceCounts = Schemas['trunkline.reporting.v1.ServiceCounts'];
export type Abandoned = Schemas['trunkline.reporting.v1.AbandonedContact'];
type Query = NonNullable<paths['/v1/companies/{company_id}/intraday']['get']['parameters']['query']>;

const ABANDONED_MS = 5000;

/** Each answer reads a day of contacts and computes a forecast, so `everyMs` is long; zero asks once. */
export const intradayQuery = (company: string, query: Query, everyMs: number) =>
  queryOptions({
    queryKey: ['intraday', company, query],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/companies/{company_id}/intraday', { params: { path: { company_id: company }, query }, signal }),
      ),
    refetchInterval: everyMs || false,
    staleTime: everyMs || Infinity,
  });

export const abandonedQuery = (company: string) =>
  queryOptions({
    queryKey: ['abandoned', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/abandoned', { params: { path: { company_id: company } }, signal })),
    refetchInterval: ABANDONED_MS,
  });
