/** What a client controls: proposed changes, the certifications of agents, and its trial. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from './client';
import { unlessAbsent } from './problem';
import type { components } from './schema';

type Schemas = components['schemas'];
export type Proposal = Schemas['trunkline.directory.v1.ProposalView'];
export type Certification = Schemas['trunkline.directory.v1.AgentCertification'];
export type Exam = Schemas['trunkline.quality.v1.ExamView'];
export type Attempt = Schemas['trunkline.quality.v1.BeginExamResponse'];
export type Trial = Schemas['trunkline.quality.v1.GetTrialResponse'];
export type Defect = Schemas['trunkline.quality.v1.DefectView'];
export type Criterion = Schemas['trunkline.quality.v1.TrialCriterion'];

const refetchInterval = unlessAbsent(15_000);

const of = (company_id: string) => ({ path: { company_id } });

export const isPending = (it: Proposal): boolean => it.outcome === 'PROPOSAL_OUTCOME_UNSPECIFIED';

export const proposalsQuery = (company: string) =>
  queryOptions({
    queryKey: ['proposals', company],
    queryFn: ({ signal }) => body(api.GET('/v1/companies/{company_id}/proposals', { params: of(company), signal })),
    refetchInterval,
  });

export type ProposalVerb = 'approve' | 'reject' | 'override' | 'withdraw';

export const decideProposal = (
  company_id: string,
  it: Proposal,
  verb: ProposalVerb,
  why: { author: string; reason: string },
) =>
  body(
    api.POST(`/v1/companies/{company_id}/proposals/{proposal_id}:${verb}`, {
      params: { path: { company_id, proposal_id: it.proposalId } },
      body: { digest: it.digest, ...why },
    }),
  );

export const certificationsQuery = (company: string) =>
  queryOptions({
    queryKey: ['certifications', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/certifications', { params: of(company), signal })),
    refetchInterval,
  });

export const changeCertification = (company_id: string, agent_id: string, verb: 'grant' | 'revoke', author: string) =>
  body(
    api.POST(`/v1/companies/{company_id}/certifications/{agent_id}:${verb}`, {
      params: { path: { company_id, agent_id } },
      body: { author },
    }),
  );

export const examsQuery = (agent_id: string) =>
  queryOptions({
    queryKey: ['exams', agent_id],
    queryFn: async ({ signal }) =>
      (await body(api.GET('/v1/agents/{agent_id}/exams', { params: { path: { agent_id } }, signal }))).exams,
    refetchInterval: unlessAbsent(5000),
  });

export const beginExam = (agent_id: string, exam_id: string) =>
  body(api.POST('/v1/agents/{agent_id}/exams/{exam_id}:begin', { params: { path: { agent_id, exam_id } }, body: {} }));

export const submitExam = (agent_id: string, exam_id: string, attemptNumber: number, chosen: number[][]) =>
  body(
    api.POST('/v1/agents/{agent_id}/exams/{exam_id}:submit', {
      params: { path: { agent_id, exam_id } },
      body: { attemptNumber, answers: chosen.map((optionIndex) => ({ optionIndex })) },
    }),
  );

export const trialQuery = (company: string) =>
  queryOptions({
    queryKey: ['trial', company],
    queryFn: ({ signal }) => body(api.GET('/v1/companies/{company_id}/trial', { params: of(company), signal })),
    refetchInterval: unlessAbsent(60_000),
  });

export const raiseDefect = (company: string, defect: Schemas['trunkline.quality.v1.RaiseDefectRequest']) =>
  body(api.POST('/v1/companies/{company_id}/trial/defects', { params: of(company), body: defect }));

export const updateDefect = (
  company_id: string,
  defect_id: string,
  change: Schemas['trunkline.quality.v1.UpdateDefectRequest'],
) =>
  body(
    api.POST('/v1/companies/{company_id}/trial/defects/{defect_id}:update', {
      params: { path: { company_id, defect_id } },
      body: change,
    }),
  );

export const reviewDefect = (
  company_id: string,
  defect_id: string,
  review: Schemas['trunkline.quality.v1.ReviewDefectRequest'],
) =>
  body(
    api.POST('/v1/companies/{company_id}/trial/defects/{defect_id}:review', {
      params: { path: { company_id, defect_id } },
      body: review,
    }),
  );

export const decideTrial = (company: string, decision: Schemas['trunkline.quality.v1.DecideTrialRequest']) =>
  body(api.POST('/v1/companies/{company_id}/trial:decide', { params: of(company), body: decision }));
