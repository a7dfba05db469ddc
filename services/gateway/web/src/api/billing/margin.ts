/** What a client brings and costs, and work that is not charged yet. For the operator alone. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Margin = Schemas['trunkline.billing.v1.GetMarginResponse'];
export type Suspended = Schemas['trunkline.billing.v1.SuspendedWork'];

const QUIET_MS = 30_000;
/** More than a person releases by hand. */
const SUSPENDED_COUNT_MAX = 200;

const of = (company: string) => ({ company_id: company });

/** Of a month, `YYYY-MM`; of the one that runs when empty. */
export const marginQuery = (company: string, month = '') =>
  queryOptions({
    queryKey: ['margin', company, month],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/margin/{company_id}', { params: { path: of(company), query: { month } }, signal })),
    refetchInterval: unlessAbsent(QUIET_MS),
    staleTime: QUIET_MS / 2,
  });

export const suspendedQuery = (company: string) =>
  queryOptions({
    queryKey: ['suspended', company],
    queryFn: ({ signal }) => {
      const params = { path: of(company), query: { pageSize: SUSPENDED_COUNT_MAX } };
      return body(api.GET('/v1/companies/{company_id}/suspended', { params, signal }));
    },
    refetchInterval: unlessAbsent(QUIET_MS),
  });

type Released = { free: true; reason: string } | { beganAtMs: string; endedAtMs: string; reason: string };

export const releaseWork = (company: string, item: string, as: Released) =>
  body(
    api.POST('/v1/billing/{company_id}/suspended/{item_id}:release', {
      params: { path: { ...of(company), item_id: item } },
      body: as,
    }),
  );
