/** Drafts by a language model: summaries, answers of evaluations, their agreement and the month's usage. */

import { keepPreviousData, queryOptions, useQuery } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import type { Evaluation } from './evaluations';

type Schemas = components['schemas'];
export type Summary = Schemas['trunkline.quality.v1.SummaryDraft'];
export type EvaluationDraft = Schemas['trunkline.quality.v1.GetEvaluationDraftResponse'];
/** Its `pointCount` is absent for N/A. */
export type DraftAnswer = Schemas['trunkline.quality.v1.DraftAnswer'];
export type FormAgreement = Schemas['trunkline.quality.v1.GetDraftAgreementResponse'];
export type ModelAgreement = Schemas['trunkline.quality.v1.ModelAgreement'];
export type DraftUsage = Schemas['trunkline.quality.v1.GetDraftUsageResponse'];

const AT_DESK = '/v1/agents/{agent_id}/contacts/{contact_id}/summary';
const CONTACT = '/v1/companies/{company_id}/contacts/{contact_id}';

/** Each read is an entry of the audit log, so the pause doubles from 3 s to a minute while a draft waits. */
const AUDITED = {
  refetchOnWindowFocus: false,
  refetchInterval: ({ state }: { state: { data?: Pick<Summary, 'state'> | null; dataUpdateCount: number } }) =>
    state.data?.state === 'DRAFT_STATE_WAITING' && Math.min(60_000, 1500 * 2 ** state.dataUpdateCount),
};

/** `phase` is part of the key, so that a new phase of the contact reads the summary again. */
export const ownSummaryQuery = (agent_id: string, contact_id: string, phase: string) =>
  queryOptions({
    queryKey: ['own summary', agent_id, contact_id, phase],
    queryFn: async ({ signal }) =>
      (await body(api.GET(AT_DESK, { params: { path: { agent_id, contact_id } }, signal }))).summary ?? null,
    placeholderData: keepPreviousData,
    retry: false,
  });

export const requestOwnSummary = async (agent_id: string, contact_id: string) =>
  (await body(api.POST(AT_DESK, { params: { path: { agent_id, contact_id } }, body: {} }))).summary;

export const summaryQuery = (company_id: string, contact_id: string) =>
  queryOptions({
    queryKey: ['summary', company_id, contact_id],
    queryFn: async ({ signal }) => {
      const options = { params: { path: { company_id, contact_id } }, signal };
      return (await body(api.GET(`${CONTACT}/summary`, options))).summary ?? null;
    },
    ...AUDITED,
  });

export const requestSummary = async (company_id: string, contact_id: string) =>
  (await body(api.POST(`${CONTACT}/summary`, { params: { path: { company_id, contact_id } }, body: {} }))).summary;

export const evaluationDraftQuery = (of: Evaluation) =>
  queryOptions({
    queryKey: ['evaluation draft', of.evaluationId],
    queryFn: ({ signal }) => {
      const path = { company_id: of.companyId, contact_id: of.contactId, evaluation_id: of.evaluationId };
      return body(api.GET(`${CONTACT}/assignments/{evaluation_id}/draft`, { params: { path }, signal }));
    },
    ...AUDITED,
  });

/** `form` is part of the key, because a published change of a question resets its figures. */
export const agreementQuery = (company_id: string, form: { id: string } | undefined) =>
  queryOptions({
    queryKey: ['draft agreement', company_id, form],
    queryFn: ({ signal }) => {
      const params = { path: { company_id, form_id: form?.id ?? '' } };
      return body(api.GET('/v1/companies/{company_id}/forms/{form_id}/agreement', { params, signal }));
    },
    refetchInterval: 30_000,
  });

export const usageQuery = (company_id: string) =>
  queryOptions({
    queryKey: ['draft usage', company_id],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/drafts', { params: { path: { company_id } }, signal })),
  });

/** Whether a company may have drafts. Asking for one of another company would only add an entry to the audit log. */
export function useMayHaveDrafts(company: string, wanted = true): boolean {
  const { data, isError } = useQuery({ ...usageQuery(company), enabled: wanted, retry: false });
  return wanted && (data ? data.tokenCountMax !== '0' : isError);
}
