/** What every desk asks the dialler. The commands are loaded with the first lead. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';

const AGENT = '/v1/agents/{agent_id}';
const QUIET_MS = 15_000;
const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 30_000;

export const previewCampaignsQuery = (agent: string) =>
  queryOptions({
    queryKey: ['preview-campaigns', agent],
    queryFn: ({ signal }) =>
      body(api.GET(`${AGENT}/preview-campaigns`, { params: { path: { agent_id: agent } }, signal })),
    refetchInterval: unlessAbsent(QUIET_MS),
  });

export const deskLeadQuery = (agent: string, contact: string) =>
  queryOptions({
    queryKey: ['desk-lead', agent, contact],
    queryFn: ({ signal }) =>
      body(
        api.GET(`${AGENT}/contacts/{contact_id}/lead`, {
          params: { path: { agent_id: agent, contact_id: contact } },
          signal,
        }),
      ),
    staleTime: Infinity,
    // The dialler can hear of a call later than the desk, so a 404 is retried too.
    refetchInterval: ({ state }) =>
      Boolean(state.error) && Math.min(RETRY_MS_MIN * 2 ** state.errorUpdateCount, RETRY_MS_MAX),
  });
