/** The figures of quality, reasons for contact, KPIs and contests. An empty month is the running one. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import { QUALITY } from './evaluations';

type Schemas = components['schemas'];
export type QualityFigures = Schemas['trunkline.quality.v1.GetQualityFiguresResponse'];
export type QualityFigure = Schemas['trunkline.quality.v1.QualityFigure'];
export type Kpi = Schemas['trunkline.quality.v1.Kpi'];
export type Standing = Schemas['trunkline.quality.v1.ContestStanding'];
export type NewContest = Schemas['trunkline.quality.v1.OpenContestRequest'];

const COMPANY = '/v1/companies/{company_id}';
const REASONS = '/v1/agents/{agent_id}/contacts/{contact_id}/reasons';

export const figuresQuery = (company_id: string, month: string) =>
  queryOptions({
    queryKey: [QUALITY, 'figures', company_id, month],
    queryFn: ({ signal }) =>
      body(api.GET(`${COMPANY}/quality`, { params: { path: { company_id }, query: { month } }, signal })),
  });

export const figureContactsQuery = (company_id: string, query: { month: string; metric: string; reason: string }) =>
  queryOptions({
    queryKey: [QUALITY, 'contacts', company_id, query],
    queryFn: ({ signal }) =>
      body(api.GET(`${COMPANY}/quality/contacts`, { params: { path: { company_id }, query }, signal })),
  });

export const evaluationsQuery = (company_id: string, month: string, agentId: string) =>
  infiniteQueryOptions({
    queryKey: [QUALITY, 'evaluations', company_id, month, agentId],
    queryFn: ({ signal, pageParam: pageToken }) =>
      body(
        api.GET(`${COMPANY}/evaluations`, {
          params: { path: { company_id }, query: { month, agentId, pageToken } },
          signal,
        }),
      ),
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
  });

export const reasonsQuery = (agent_id: string, contact_id: string) =>
  queryOptions({
    queryKey: [QUALITY, 'reasons', contact_id],
    queryFn: ({ signal }) => body(api.GET(REASONS, { params: { path: { agent_id, contact_id } }, signal })),
  });

export const chooseReason = (agent_id: string, contact_id: string, reason: string) =>
  body(api.POST(REASONS, { params: { path: { agent_id, contact_id } }, body: { reason } }));

export const kpisQuery = (month: string) =>
  queryOptions({
    queryKey: [QUALITY, 'kpis', month],
    queryFn: async ({ signal }) => (await body(api.GET('/v1/kpis', { params: { query: { month } }, signal }))).kpis,
  });

export const bonusesOf = async (month: string) =>
  (await body(api.GET('/v1/bonuses', { params: { query: { month } } }))).bonuses;

export const ownQualityQuery = (agent_id: string, month: string) =>
  queryOptions({
    queryKey: [QUALITY, 'own', agent_id, month],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/agents/{agent_id}/quality', { params: { path: { agent_id }, query: { month } }, signal })),
  });

export const contestsQuery = (company_id: string) =>
  queryOptions({
    queryKey: [QUALITY, 'contests', company_id],
    queryFn: async ({ signal }) =>
      (await body(api.GET(`${COMPANY}/contests`, { params: { path: { company_id } }, signal }))).contests,
  });

export const openContest = (company_id: string, contest: NewContest) =>
  body(api.POST(`${COMPANY}/contests`, { params: { path: { company_id } }, body: contest }));

export const enterContest = (agent_id: string, contest_id: string, entered: boolean) =>
  body(
    api.POST('/v1/agents/{agent_id}/contests/{contest_id}:enter', {
      params: { path: { agent_id, contest_id } },
      body: { entered },
    }),
  );
