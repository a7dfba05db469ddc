/** What a client objects to, and what the operator answers. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Dispute = Schemas['trunkline.billing.v1.Dispute'];
type Wanted = Schemas['trunkline.billing.v1.OpenDisputeRequest'];

const QUIET_MS = 30_000;

const one = (company: string, id: string) => ({ path: { company_id: company, dispute_id: id } });

/** Open ones first, without their evidence. */
export const disputesQuery = (company: string) =>
  queryOptions({
    queryKey: ['disputes', company],
    queryFn: async ({ signal }) => {
      const params = { path: { company_id: company } };
      return (await body(api.GET('/v1/companies/{company_id}/disputes', { params, signal }))).disputes;
    },
    refetchInterval: unlessAbsent(QUIET_MS),
    staleTime: QUIET_MS / 2,
  });

export const disputeQuery = (company: string, id: string) =>
  queryOptions({
    queryKey: ['dispute', company, id],
    queryFn: async ({ signal }) =>
      (await body(api.GET('/v1/companies/{company_id}/disputes/{dispute_id}', { params: one(company, id), signal })))
        .dispute ?? null,
    refetchInterval: ({ state }) => (state.data?.state === 'DISPUTE_STATE_OPEN' ? QUIET_MS : false),
  });

export const openDispute = (company: string, wanted: Wanted) =>
  body(api.POST('/v1/companies/{company_id}/disputes', { params: { path: { company_id: company } }, body: wanted }));

export const withdrawDispute = (company: string, id: string) =>
  body(api.POST('/v1/companies/{company_id}/disputes/{dispute_id}:withdraw', { params: one(company, id), body: {} }));

export const answerDispute = (company: string, id: string, answer: { creditedMicros: string; answer: string }) =>
  body(api.POST('/v1/billing/{company_id}/disputes/{dispute_id}:answer', { params: one(company, id), body: answer }));
