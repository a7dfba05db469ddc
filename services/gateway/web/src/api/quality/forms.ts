/** The check of a form's draft. */

import { keepPreviousData, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import type { Answer } from './evaluations';

export type FormProblem = components['schemas']['trunkline.quality.v1.FormProblem'];

/** The result includes `json`, because it stays on screen while that of the next draft loads. */
export const previewQuery = (company_id: string, json: string, answers: Answer[] = []) =>
  queryOptions({
    queryKey: ['formPreview', company_id, json, answers],
    queryFn: async ({ signal }) => {
      const options = { params: { path: { company_id } }, body: { json, answers }, signal };
      return { ...(await body(api.POST('/v1/companies/{company_id}/forms:preview', options))), json };
    },
    placeholderData: keepPreviousData,
    staleTime: Infinity,
  });
