/** Evaluations and calibrations. */

import { keepPreviousData, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Evaluation = Schemas['trunkline.quality.v1.Evaluation'];
export type EvaluationReview = Schemas['trunkline.quality.v1.Review'];
export type Calibration = Schemas['trunkline.quality.v1.Calibration'];
export type Assessment = Schemas['trunkline.quality.v1.Assessment'];
/** Its `pointCount` is absent for N/A. */
export type Answer = Schemas['trunkline.quality.v1.QuestionAnswer'];
export type Mark = Schemas['trunkline.quality.v1.EvaluationMark'];
export type Score = Schemas['trunkline.quality.v1.Score'];
export type Form = Schemas['trunkline.directory.v1.EvaluationForm'];
export type Question = Schemas['trunkline.directory.v1.EvaluationQuestion'];

/** The first part of every query key of quality, so that a change refreshes all of them. */
export const QUALITY = 'quality';
const CONTACT = '/v1/companies/{company_id}/contacts/{contact_id}';
const ASSIGNMENT = `${CONTACT}/assignments/{evaluation_id}` as const;
const CALIBRATION = `${CONTACT}/calibrations/{calibration_id}` as const;

type EvaluationIds = Pick<Evaluation, 'companyId' | 'contactId' | 'evaluationId'>;
type CalibrationIds = Pick<Calibration, 'companyId' | 'contactId' | 'calibrationId'>;
const ofContact = (it: { companyId: string; contactId: string }) => ({
  company_id: it.companyId,
  contact_id: it.contactId,
});
const evaluation = (it: EvaluationIds) => ({ path: { ...ofContact(it), evaluation_id: it.evaluationId } });
const calibration = (it: CalibrationIds) => ({ path: { ...ofContact(it), calibration_id: it.calibrationId } });

export const assignmentsQuery = () =>
  queryOptions({
    queryKey: [QUALITY, 'assignments'],
    queryFn: async ({ signal }) => (await body(api.GET('/v1/assignments', { signal }))).evaluations,
    refetchInterval: 30_000,
  });

/** Evaluators get it whole. Reading it is audited, so it is not polled. */
export const evaluationQuery = (ids: EvaluationIds, whole: boolean) =>
  queryOptions({
    queryKey: [QUALITY, 'evaluation', ids.evaluationId],
    queryFn: async ({ signal }) => {
      const options = { params: evaluation(ids), signal };
      const read = whole ? api.GET(ASSIGNMENT, options) : api.GET(`${CONTACT}/evaluations/{evaluation_id}`, options);
      return (await body(read)).evaluation ?? null;
    },
    refetchOnWindowFocus: false,
  });

export const scoreQuery = (form: Form, formVersion: number, answers: Answer[]) =>
  queryOptions({
    queryKey: ['score', form.formId, formVersion, answers],
    queryFn: ({ signal }) => {
      const params = { path: { company_id: form.companyId, form_id: form.formId } };
      return body(
        api.POST('/v1/companies/{company_id}/forms/{form_id}:score', {
          params,
          body: { formVersion, answers },
          signal,
        }),
      );
    },
    placeholderData: keepPreviousData,
    staleTime: Infinity,
  });

export const assign = (companyId: string, contactId: string) =>
  body(api.POST(`${CONTACT}/assignments`, { params: { path: ofContact({ companyId, contactId }) }, body: {} }));

export const drawSample = (company_id: string) =>
  body(api.POST('/v1/companies/{company_id}/assignments:draw', { params: { path: { company_id } }, body: {} }));

export const submit = (it: EvaluationIds, author: string, assessment: Assessment, released: boolean) =>
  body(api.POST(`${ASSIGNMENT}:submit`, { params: evaluation(it), body: { author, assessment, released } }));

export const cancel = (it: EvaluationIds, author: string) =>
  body(api.POST(`${ASSIGNMENT}:cancel`, { params: evaluation(it), body: { author } }));

/** Decides the next open appeal, or corrects an evaluation without one. The server refuses it if `it` is outdated. */
export function revise(it: Evaluation, author: string, answers: Answer[], comment: string) {
  const options = { params: evaluation(it), body: { author, answers, comment, baseRevision: it.revision } };
  return body(api.POST(`${ASSIGNMENT}:${it.openReviews.length > 0 ? 'decide' : 'correct'}`, options));
}

export const appealForClient = (it: EvaluationIds, author: string, keys: string[], comment: string) =>
  body(
    api.POST(`${CONTACT}/evaluations/{evaluation_id}:appeal`, {
      params: evaluation(it),
      body: { author, keys, comment },
    }),
  );

export const coach = (it: EvaluationIds, author: string, comment: string) =>
  body(api.POST(`${ASSIGNMENT}:coach`, { params: evaluation(it), body: { author, comment } }));

export function appeal({ agentId, evaluationId }: Evaluation, keys: string[], comment: string) {
  const params = { path: { agent_id: agentId, evaluation_id: evaluationId } };
  return body(
    api.POST('/v1/agents/{agent_id}/evaluations/{evaluation_id}:appeal', { params, body: { keys, comment } }),
  );
}

export const calibrationsQuery = (company_id: string) =>
  queryOptions({
    queryKey: [QUALITY, 'calibrations', company_id],
    queryFn: async ({ signal }) =>
      (await body(api.GET('/v1/companies/{company_id}/calibrations', { params: { path: { company_id } }, signal })))
        .calibrations,
  });

export const calibrationQuery = (ids: CalibrationIds, author: string) =>
  queryOptions({
    queryKey: [QUALITY, 'calibration', ids.calibrationId],
    queryFn: async ({ signal }) =>
      (await body(api.GET(CALIBRATION, { params: { ...calibration(ids), query: { author } }, signal }))).calibration ??
      null,
    refetchInterval: ({ state }) => (state.data?.closed ? false : 15_000),
  });

export const openCalibration = (companyId: string, contactId: string, author: string) =>
  body(
    api.POST(`${CONTACT}/calibrations`, { params: { path: ofContact({ companyId, contactId }) }, body: { author } }),
  );

export const scoreCalibration = (it: CalibrationIds, author: string, assessment: Assessment) =>
  body(api.POST(`${CALIBRATION}:score`, { params: calibration(it), body: { author, assessment } }));

export const closeCalibration = (it: CalibrationIds, author: string) =>
  body(api.POST(`${CALIBRATION}:close`, { params: calibration(it), body: { author } }));
