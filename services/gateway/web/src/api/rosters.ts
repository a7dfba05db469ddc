/** Rosters, the requests of agents, and adherence. */

import { queryOptions, skipToken, useQueryClient } from '@tanstack/react-query';

import { api, body } from './client';
import { unlessAbsent } from './problem';
import type { components } from './schema';

type Schemas = components['schemas'];
export type Roster = Schemas['trunkline.workforce.v1.GetWeekRosterResponse'];
export type Shift = Schemas['trunkline.workforce.v1.Shift'];
export type Activity = Schemas['trunkline.workforce.v1.PlannedActivity'];
/** `balanceMs` is absent when the agent's work rules keep no balance. */
export type AgentWeek = Omit<Schemas['trunkline.workforce.v1.AgentWeek'], 'balanceMs'> & { balanceMs?: string };
export type SolverPriority = NonNullable<Schemas['trunkline.workforce.v1.StartSolverRequest']['priority']>;
export type Shortfall = Schemas['trunkline.workforce.v1.Shortfall'];
export type SkillCover = Schemas['trunkline.workforce.v1.SkillCover'];
export type ShiftRequest = Schemas['trunkline.workforce.v1.ShiftRequest'];
export type Adherence = Schemas['trunkline.workforce.v1.AgentAdherence'];
export type AdherenceException = Schemas['trunkline.workforce.v1.AdherenceException'];
export type ExceptionPart = Schemas['trunkline.workforce.v1.ExceptionPart'];
export type ExcuseReason = NonNullable<Schemas['trunkline.workforce.v1.ExcuseExceptionsRequest']['reason']>;

/** A staff group and the Monday of a week, as the paths name them. */
export interface Week {
  staff_group_id: string;
  week: string;
}

/** The shortfalls of a week: all, or those of one skill. */
export type Shortfalls = Pick<Roster, 'shortfalls' | 'shortfallCount'> & { skill?: SkillCover };

const WEEK = '/v1/staff-groups/{staff_group_id}/rosters/{week}';

/** Reads everything about rosters again once a change has been answered. */
export function useRosterChange(): <T>(change: Promise<T>) => Promise<T> {
  const queries = useQueryClient();
  return async (change) => {
    const answer = await change;
    await queries.invalidateQueries({ queryKey: ['rosters'] });
    return answer;
  };
}

export const weekQuery = (path: Week, published = false) =>
  queryOptions({
    queryKey: ['rosters', 'week', path, published],
    queryFn: ({ signal }) => body(api.GET(WEEK, { params: { path, query: { published } }, signal })),
    refetchInterval: (query) => (query.state.data?.solver?.running ? 1000 : 30_000),
  });

/** The shortfalls that include a skill. They are read again when the roster's cover changes, so they need no polling. */
export function skillShortfallsQuery(path: Week, published: boolean, roster?: Roster, skill?: SkillCover) {
  const scope = `${path.staff_group_id} ${path.week} ${published}`;
  return queryOptions({
    queryKey: ['rosters', 'shortfalls', scope, skill, roster?.missingCount, roster?.shortfalls],
    queryFn: skill
      ? async ({ signal }): Promise<Shortfalls> => {
          const params = { path, query: { published, queueId: skill.queueIds[0] ?? '' } };
          const { shortfalls, shortfallCount } = await body(api.GET(WEEK, { params, signal }));
          return { shortfalls, shortfallCount, skill };
        }
      : skipToken,
    // The last answer stays while the next one loads, unless it is of another roster.
    placeholderData: (last, query) => (skill && query?.queryKey[2] === scope ? last : undefined),
    refetchInterval: (query) => query.state.status === 'error' && 30_000,
  });
}

export const volumesQuery = ({ staff_group_id, week }: Week) =>
  queryOptions({
    queryKey: ['rosterVolumes', staff_group_id, week],
    queryFn: ({ signal }) => {
      const params = { path: { staff_group_id }, query: { date: week, dayCount: 7 } };
      return body(api.GET('/v1/staff-groups/{staff_group_id}/need', { params, signal }));
    },
    refetchInterval: unlessAbsent(60_000),
  });

/** The roster played through the router. It is played again when its cover changes. */
export const levelsQuery = ({ staff_group_id, week }: Week, roster: Roster) =>
  queryOptions({
    queryKey: [
      'rosterLevels',
      staff_group_id,
      week,
      roster.drafted,
      [roster, ...roster.skills].map((it) => it.scheduledCount),
    ],
    queryFn: async ({ signal }) => {
      const scenario = { date: week, dayCount: 7, drafted: roster.drafted, runCount: 1 };
      const rest = { skillChanges: [], extraShifts: [], absentAgentIds: [], volumeBasisPoints: 0 };
      const request = { params: { path: { staff_group_id } }, body: { scenario: { ...scenario, ...rest } }, signal };
      const { comparison } = await body(api.POST('/v1/staff-groups/{staff_group_id}:runWhatIf', request));
      const { days = [], skills = [] } = comparison?.scenario ?? comparison?.baseline ?? {};
      return { days, skills };
    },
    enabled: roster.shifts.length > 0 && roster.neededCount.length > 0,
    staleTime: 600_000,
    retry: false,
  });

export const changeShifts = (path: Week, removed: Shift[], added: Shift[]) =>
  body(api.POST(`${WEEK}/changes`, { params: { path }, body: { removed, added } }));

export const importRoster = (path: Week, content: string) =>
  body(api.POST(`${WEEK}/import`, { params: { path }, body: { content } }));

export const publishRoster = (path: Week, author: string) =>
  body(api.POST(`${WEEK}/publication`, { params: { path }, body: { author } }));

export const discardDraft = (path: Week) => body(api.DELETE(`${WEEK}/draft`, { params: { path } }));

export const startSolver = (path: Week, request: Schemas['trunkline.workforce.v1.StartSolverRequest']) =>
  body(api.POST(`${WEEK}/solver`, { params: { path }, body: request }));

export const stopSolver = (path: Week) => body(api.DELETE(`${WEEK}/solver`, { params: { path } }));

export const candidatesQuery = (staff_group_id: string, query: { fromMs: string; toMs: string; queueIds: string[] }) =>
  queryOptions({
    queryKey: ['rosters', 'cover', staff_group_id, query],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/staff-groups/{staff_group_id}/cover', { params: { path: { staff_group_id }, query }, signal })),
  });

export const offerShifts = (staff_group_id: string, offer: Schemas['trunkline.workforce.v1.OfferShiftsRequest']) =>
  body(api.POST('/v1/staff-groups/{staff_group_id}/offers', { params: { path: { staff_group_id } }, body: offer }));

export const requestsQuery = (staff_group_id: string) =>
  queryOptions({
    queryKey: ['rosters', 'requests', staff_group_id],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/staff-groups/{staff_group_id}/shift-requests', { params: { path: { staff_group_id } }, signal }),
      ),
    refetchInterval: unlessAbsent(30_000),
  });

export const decideRequest = (
  { agentId, requestId }: ShiftRequest,
  decision: Schemas['trunkline.workforce.v1.DecideShiftRequestRequest'],
) =>
  body(
    api.POST('/v1/agents/{agent_id}/shift-requests/{request_id}/decision', {
      params: { path: { agent_id: agentId, request_id: requestId } },
      body: decision,
    }),
  );

/** Without a period, today's up to now. */
export const adherenceQuery = (query: { staffGroupId?: string; fromMs?: string; toMs?: string }) =>
  queryOptions({
    queryKey: ['rosters', 'adherence', query],
    queryFn: ({ signal }) => body(api.GET('/v1/adherence', { params: { query }, signal })),
    refetchInterval: query.toMs ? false : unlessAbsent(5000),
  });

export const excuse = (request: Schemas['trunkline.workforce.v1.ExcuseExceptionsRequest']) =>
  body(api.POST('/v1/adherence/excuses', { body: request }));

const ofAgent = (agent_id: string) => ({ path: { agent_id } });

export const agentShiftsQuery = (agent: string) =>
  queryOptions({
    queryKey: ['rosters', 'agent', agent],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/shifts', { params: ofAgent(agent), signal })),
    refetchInterval: unlessAbsent(30_000),
  });

export const agentAdherenceQuery = (agent: string) =>
  queryOptions({
    queryKey: ['agentAdherence', agent],
    queryFn: ({ signal }) => body(api.GET('/v1/agents/{agent_id}/adherence', { params: ofAgent(agent), signal })),
    refetchInterval: unlessAbsent(60_000),
  });

export const swapOptionsQuery = ({ agentId, fromMs }: Shift) =>
  queryOptions({
    queryKey: ['swapOptions', agentId, fromMs],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/agents/{agent_id}/swap-options', { params: { ...ofAgent(agentId), query: { fromMs } }, signal }),
      ),
    gcTime: 0,
  });

export const requestSwap = ({ agentId, fromMs }: Shift, otherAgentId: string, otherFromMs: string) =>
  body(
    api.POST('/v1/agents/{agent_id}/swaps', { params: ofAgent(agentId), body: { fromMs, otherAgentId, otherFromMs } }),
  );

export const answerRequest = (agent_id: string, request_id: string, accepted: boolean) =>
  body(
    api.POST('/v1/agents/{agent_id}/shift-requests/{request_id}/answer', {
      params: { path: { agent_id, request_id } },
      body: { accepted },
    }),
  );

export const changeFeed = (agent: string, revoked: boolean) =>
  body(api.POST('/v1/agents/{agent_id}/calendar-feed', { params: ofAgent(agent), body: { revoked } }));
