/** The statement that leads from a month's report to its invoice. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Statement = Schemas['trunkline.billing.v1.GetReconciliationResponse'];
export type Section = Schemas['trunkline.billing.v1.ReconciliationSection'];
export type Row = Schemas['trunkline.billing.v1.ReconciliationRow'];
export type Entry = Schemas['trunkline.billing.v1.ReconciliationEntry'];

/** Each answer compares a whole month contact by contact, so the page does not poll. */
const FRESH_MS = 60_000;
const PAGE_SIZE = 1000;

export const statementQuery = (company: string, month: string, language: string) =>
  queryOptions({
    queryKey: ['reconciliation', company, month, language],
    queryFn: ({ signal }) => {
      const params = { path: { company_id: company }, query: { month, language } };
      return body(api.GET('/v1/companies/{company_id}/reconciliation', { params, signal }));
    },
    staleTime: FRESH_MS,
  });

/** The entries of a row, the oldest first, page by page. */
export const entriesQuery = (company: string, month: string, row: string) =>
  infiniteQueryOptions({
    queryKey: ['reconciliationRow', company, month, row],
    queryFn: ({ signal, pageParam }) => {
      const query = { month, row, pageSize: PAGE_SIZE, pageToken: pageParam };
      const params = { path: { company_id: company }, query };
      return body(api.GET('/v1/companies/{company_id}/reconciliation/contacts', { params, signal }));
    },
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
    staleTime: FRESH_MS,
  });
