/** An agent's own part of an evaluated contact. Reading it is audited, so its keys are not among those that a change refreshes. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { allPages } from '../desk/threads';
import { recordingAt } from '../files';
import type { Evaluation } from './evaluations';

const OWN = '/v1/agents/{agent_id}/companies/{company_id}/contacts/{contact_id}/evaluations/{evaluation_id}';

export function ownContact({ agentId, companyId, contactId, evaluationId }: Evaluation) {
  const path = { agent_id: agentId, company_id: companyId, contact_id: contactId, evaluation_id: evaluationId };
  return {
    call: queryOptions({
      queryKey: ['own call', evaluationId],
      queryFn: ({ signal }) => body(api.GET(`${OWN}/call`, { params: { path }, signal })),
    }),
    recording: (number: number) =>
      recordingAt(
        `/v1/agents/${agentId}/companies/${companyId}/contacts/${contactId}/evaluations/${evaluationId}/recording?recording=${number}`,
      ),
    transcript: queryOptions({
      queryKey: ['own transcript', evaluationId],
      queryFn: ({ signal }) =>
        allPages([], (afterNumber) =>
          body(api.GET(`${OWN}/transcript`, { params: { path, query: { afterNumber } }, signal })),
        ),
      refetchOnWindowFocus: false,
    }),
  };
}
