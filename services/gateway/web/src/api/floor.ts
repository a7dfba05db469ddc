/** The floor over all clients: alerts, today's figures, the roster, and a supervisor's commands. */

import { keepPreviousData, queryOptions } from '@tanstack/react-query';

import { api, body } from './client';
import { absent } from './problem';
import type { components } from './schema';

type Schemas = components['schemas'];
export type Alert = Schemas['trunkline.floor.v1.Alert'];
export type AlertSubject = Schemas['trunkline.floor.v1.AlertSubject'];
export type Roster = Schemas['trunkline.floor.v1.GetRosterResponse'];
export type RosterQueue = Schemas['trunkline.floor.v1.RosterQueue'];
export type Skill = Schemas['trunkline.floor.v1.RosterSkill'];
export type QueueToday = Schemas['trunkline.reporting.v1.QueueToday'];
export type Listening = Schemas['trunkline.media.v1.AgentCall'];

const ALERTS_MS = 500;
const LISTENING_MS = 1000;
const QUEUE_FIGURES_MS = 5000;
const SELDOM_MS = 30_000;

export interface FloorFilter {
  client?: string | undefined;
  team?: string | undefined;
  site?: string | undefined;
}

export const alertsQuery = ({ client: companyId, team: teamId, site: siteId }: FloorFilter) =>
  queryOptions({
    queryKey: ['alerts', companyId, teamId, siteId],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/floor/alerts', { params: { query: { companyId, teamId, siteId } }, signal })),
    refetchInterval: ALERTS_MS,
    placeholderData: keepPreviousData,
  });

export const figuresQuery = (byAgent: boolean) =>
  queryOptions({
    queryKey: ['floorFigures', byAgent],
    queryFn: ({ signal }) => body(api.GET('/v1/floor/figures', { params: { query: { byAgent } }, signal })),
    refetchInterval: byAgent ? SELDOM_MS : QUEUE_FIGURES_MS,
  });

export const rosterQuery = queryOptions({
  queryKey: ['roster'],
  queryFn: ({ signal }) => body(api.GET('/v1/floor/roster', { signal })),
  refetchInterval: SELDOM_MS,
  staleTime: SELDOM_MS,
});

/** Acknowledges an alert for `forMs`; zero reopens it. */
export function acknowledge({ kind, subjects }: Alert, forMs: number, author: string) {
  const ids = (field: 'queueId' | 'agentId') => subjects.map((it) => it[field]).filter(Boolean);
  const request = { kind, queueIds: ids('queueId'), agentIds: ids('agentId'), author };
  return body(
    api.POST('/v1/floor/alerts:acknowledge', { body: { ...request, forMs: String(forMs), withdrawn: forMs === 0 } }),
  );
}

export const changeSkills = (change: {
  agentIds: string[];
  skills: Skill[];
  removedSkillIds: string[];
  author: string;
}) => body(api.POST('/v1/agents:changeSkills', { body: change }));

/** The call that a supervisor listens to; `null` for none. It is followed only while there is one. */
export const listeningQuery = (agentId: string) =>
  queryOptions({
    queryKey: ['listening', agentId],
    queryFn: async ({ signal }) => {
      try {
        const params = { path: { agent_id: agentId } };
        return (await body(api.GET('/v1/agents/{agent_id}/listening', { params, signal }))).call ?? null;
      } catch (error) {
        if (absent(error)) return null;
        throw error;
      }
    },
    enabled: agentId !== '',
    refetchInterval: ({ state }) => (state.data || state.error ? LISTENING_MS : false),
  });

export const stopListening = (contactId: string, agentId: string) =>
  body(
    api.POST('/v1/contacts/{contact_id}:stopListening', {
      params: { path: { contact_id: contactId } },
      body: { agentId },
    }),
  );

/** An agent's time by activity since `fromMs`. */
export const timesheetQuery = (agentId: string, fromMs: number) =>
  queryOptions({
    queryKey: ['timesheet', agentId, fromMs],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/timesheets', { params: { query: { agentId, fromMs: String(fromMs) } }, signal })),
    refetchInterval: SELDOM_MS,
  });
