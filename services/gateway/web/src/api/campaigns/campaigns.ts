/** Campaigns as they run, single leads, and an agent's work on them. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';
import type { CampaignPath } from './lists';

type Schemas = components['schemas'];
export type CampaignView = Schemas['trunkline.dialler.v1.CampaignView'];
export type CampaignStatus = Schemas['trunkline.dialler.v1.CampaignStatus'];
export type LeadExplanation = Schemas['trunkline.dialler.v1.LeadExplanation'];
export type CallCheck = Schemas['trunkline.dialler.v1.CallCheck'];
export type Lead = Schemas['trunkline.dialler.v1.LeadView'];
export type Attempt = Schemas['trunkline.dialler.v1.AttemptView'];
export type MarkRequest = Schemas['trunkline.dialler.v1.MarkAttemptRequest'];

const COMPANY = '/v1/companies/{company_id}';
const CAMPAIGN = `${COMPANY}/campaigns/{campaign_id}`;
const LIVE_MS = 1000;
const RUNNING_MS = 5000;

const ofCompany = (company: string) => ({ path: { company_id: company } });

/** Of all companies when `company` is empty. */
export const campaignsQuery = (company: string) =>
  queryOptions({
    queryKey: ['campaigns', company],
    queryFn: ({ signal }) =>
      company
        ? body(api.GET(`${COMPANY}/campaigns`, { params: ofCompany(company), signal }))
        : body(api.GET('/v1/campaigns', { signal })),
    refetchInterval: RUNNING_MS,
  });

export const statusQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'status'],
    queryFn: ({ signal }) => body(api.GET(`${CAMPAIGN}/status`, { params: { path }, signal })),
    refetchInterval: unlessAbsent(LIVE_MS),
  });

export const switchCampaign = (path: CampaignPath, running: boolean) =>
  body(api.POST(`${CAMPAIGN}/switch`, { params: { path }, body: { running } }));

export const ruleSetsQuery = queryOptions({
  queryKey: ['rule-sets'],
  queryFn: ({ signal }) => body(api.GET('/v1/rule-sets', { signal })),
});

export const withdrawList = (of: CampaignPath, list: string) =>
  body(api.POST(`${CAMPAIGN}/lists/{list_id}/withdraw`, { params: { path: { ...of, list_id: list } }, body: {} }));

export const withdrawLead = ({ companyId, campaignId, leadId }: Lead) =>
  body(
    api.POST(`${CAMPAIGN}/leads/withdraw`, {
      params: { path: { company_id: companyId, campaign_id: campaignId } },
      body: { leadId },
    }),
  );

/** `person` is a number with its `+`, an e-mail address, a lead's id, or the client's key. */
export const explainQuery = (company: string, campaignId: string, person: string, atMs: number) =>
  queryOptions({
    queryKey: ['lead', company, campaignId, person, atMs],
    queryFn: ({ signal }) => {
      const name = /^\+|@/.test(person) ? 'number' : person.startsWith('led_') ? 'leadId' : 'key';
      const question = { [name]: person, campaignId, atMs: String(atMs) };
      return body(api.POST(`${COMPANY}/leads/explain`, { params: ofCompany(company), body: question, signal }));
    },
    enabled: person !== '',
  });

const AGENT = '/v1/agents/{agent_id}';

/** `leadId` names one of the agent's own callbacks; without it, the dialler picks the lead. */
export const takePreview = (agent: string, wanted: { campaignId: string; leadId?: string }) =>
  body(api.POST(`${AGENT}/previews`, { params: { path: { agent_id: agent } }, body: wanted }));

export const dialPreview = (agent: string, lead: string) =>
  body(
    api.POST(`${AGENT}/previews/{lead_id}/dial`, { params: { path: { agent_id: agent, lead_id: lead } }, body: {} }),
  );

/** How an agent's attempt has ended; null while it is under way. */
export const attemptOutcomeQuery = (agent: string, contact: string) =>
  queryOptions({
    queryKey: ['attempt-outcome', agent, contact],
    queryFn: async ({ signal }) => {
      const params = { path: { agent_id: agent, contact_id: contact } };
      const { attempts } = await body(api.GET(`${AGENT}/contacts/{contact_id}/lead`, { params, signal }));
      const outcome = attempts.find((it) => it.contactId === contact)?.outcome;
      return outcome && outcome !== 'ATTEMPT_OUTCOME_UNSPECIFIED' ? outcome : null;
    },
    enabled: contact !== '',
    refetchInterval: ({ state }) => !state.data && LIVE_MS,
  });

export const markAttempt = (agent: string, contact: string, request: MarkRequest) =>
  body(
    api.POST(`${AGENT}/contacts/{contact_id}/lead/mark`, {
      params: { path: { agent_id: agent, contact_id: contact } },
      body: request,
    }),
  );
