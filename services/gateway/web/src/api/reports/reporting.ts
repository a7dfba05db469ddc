/** Reports of any period, agreed terms, and the calls behind a figure. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { absent, unlessAbsent } from '../problem';
import type { components, paths } from '../schema';

type Schemas = components['schemas'];
export type Report = Schemas['trunkline.reporting.v1.GetReportResponse'];
export type Figures = Schemas['trunkline.reporting.v1.Figures'];
export type Metric = Schemas['trunkline.reporting.v1.Metric'];
export type Terms = Schemas['trunkline.reporting.v1.ListTermsResponse'];
export type Term = Schemas['trunkline.reporting.v1.TermState'];
export type TermValue = Schemas['trunkline.reporting.v1.TermValue'];
export type LiveMoment = Schemas['trunkline.reporting.v1.WatchLiveResponse'];
export type LiveQueue = Schemas['trunkline.reporting.v1.LiveQueue'];

type Asked = NonNullable<paths['/v1/companies/{company_id}/contacts']['get']['parameters']['query']>;
type ReportQuery = NonNullable<paths['/v1/companies/{company_id}/report']['get']['parameters']['query']>;
export type ContactFilter = Omit<Asked, 'pageSize' | 'pageToken'>;

const RUNNING_MS = 5000;

const of = (company: string) => ({ company_id: company });

export const termsQuery = (company: string, atMs = 0) =>
  queryOptions({
    queryKey: ['terms', company, atMs],
    queryFn: ({ signal }) => {
      const params = { path: of(company), query: atMs ? { atMs: String(atMs) } : {} };
      return body(api.GET('/v1/companies/{company_id}/terms', { params, signal }));
    },
    refetchInterval: atMs ? false : unlessAbsent(RUNNING_MS),
  });

/** The terms with their verdicts on a period, written as for a report. */
export const judgedQuery = (company: string, period: string, over: boolean) =>
  queryOptions({
    queryKey: ['judged', company, period],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/terms', { params: { path: of(company), query: { period } }, signal })),
    refetchInterval: ({ state }) => (over && !state.error ? false : 3 * RUNNING_MS),
    staleTime: over ? 60_000 : RUNNING_MS,
  });

/** A report; asked for again and again while its period runs. */
export const reportQuery = (company: string, query: ReportQuery) =>
  queryOptions({
    queryKey: ['report', company, query],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/report', { params: { path: of(company), query }, signal })),
    refetchInterval: ({ state: { data, error } }) =>
      absent(error) || (data && !error && Number(data.toMs) < Date.now()) ? false : RUNNING_MS,
  });

/** The newest of the contacts that match, asked for again each `everyMs`; zero for once. */
export const newestQuery = (company: string, count: number, everyMs: number, filter: ContactFilter = {}) =>
  queryOptions({
    queryKey: ['newest', company, count, filter],
    queryFn: ({ signal }) => {
      const params = { path: of(company), query: { ...filter, pageSize: count } };
      return body(api.GET('/v1/companies/{company_id}/contacts', { params, signal }));
    },
    refetchInterval: everyMs || false,
  });
