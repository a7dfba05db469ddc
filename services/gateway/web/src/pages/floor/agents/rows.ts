/** The rows of the agent table, with their order and filters. */

import type { FloorFilter, Roster, Skill } from '../../../api/floor';
import type { Agent } from '../../../api/operator';
import { compareNames, matcher } from '../../../format/text';
import { stateOf, STATES, type State } from '../../staff/activity';

/** What the configuration says of an agent. */
export interface Member {
  name: string;
  extension: string;
  teamId: string;
  siteId: string;
  skills: Skill[];
  companyIds: string[];
}

export interface AgentRow extends Member {
  id: string;
  agent: Agent;
  state: State;
  since: number;
  /** The limit of a break that has exceeded it; zero otherwise. */
  exceededLimitMs: number;
  /** The smaller, the sooner it needs attention. */
  urgency: number;
}

export function membersOf({ agents, profiles }: Roster, name: (id: string) => string): Map<string, Member> {
  return new Map(
    agents.map(({ agentId, teamId, siteId, extension, profileIndex }) => {
      const { skills = [], companyIds = [] } = profiles[profileIndex] ?? {};
      return [agentId, { name: name(agentId), extension, teamId, siteId, skills, companyIds }];
    }),
  );
}

/** An agent that the roster does not have yet. */
export const unlisted = (name: string): Member => ({
  name,
  extension: '',
  teamId: '',
  siteId: '',
  skills: [],
  companyIds: [],
});

/** `limitMs` is that of the server's alert about this agent's break, if there is one. */
export function agentRow(agent: Agent, member: Member, limitMs = 0): AgentRow {
  const state = stateOf(agent);
  const exceededLimitMs = state === 'break' ? limitMs : 0;
  const urgency = exceededLimitMs > 0 ? 0.5 : STATES.indexOf(state);
  return {
    ...member,
    siteId: agent.siteId || member.siteId,
    id: agent.agentId,
    agent,
    state,
    since: Number(agent.sinceMs),
    exceededLimitMs,
    urgency,
  };
}

/** Whether `since` is the start of the row's state. Of an unreachable agent it is that of the activity, which may be hours earlier. */
export const timed = ({ state }: AgentRow): boolean => state !== 'out' && state !== 'unreachable';

/** Whether the agent has each of the skills, at its level or above. */
export const hasSkills = (member: Pick<Member, 'skills'>, wanted: Skill[]): boolean =>
  wanted.every(({ skillId, level }) => member.skills.some((it) => it.skillId === skillId && it.level >= level));

/** The filters of the whole page. A client's agents are those who can serve it, or do so now. */
export const onFloor = (rows: AgentRow[], { client, team, site }: FloorFilter): AgentRow[] =>
  rows.filter(
    (row) =>
      (!team || row.teamId === team) &&
      (!site || row.siteId === site) &&
      (!client || row.companyIds.includes(client) || row.agent.slots.some((it) => it.companyId === client)),
  );

export interface AgentFilter {
  q?: string | undefined;
  /** A state, or `overdue` for breaks over their limit. */
  state?: string | undefined;
  skills?: Skill[];
}

export function matching(rows: AgentRow[], { q = '', state, skills = [] }: AgentFilter): AgentRow[] {
  const matches = matcher(q);
  const inState = (row: AgentRow) => !state || (state === 'overdue' ? row.exceededLimitMs > 0 : row.state === state);
  return rows.filter((row) => inState(row) && matches(`${row.name} ${row.extension}`) && hasSkills(row, skills));
}

export function countByState(rows: AgentRow[]): Map<State, number> {
  const counts = new Map<State, number>();
  for (const { state } of rows) counts.set(state, (counts.get(state) ?? 0) + 1);
  return counts;
}

const ORDERS: Record<string, (one: AgentRow, other: AgentRow) => number> = {
  name: (one, other) => compareNames(one.name, other.name),
  time: (one, other) => Number(timed(other)) - Number(timed(one)) || one.since - other.since,
};

/** By `name` or `time`; otherwise the agents that need attention come first, and signed-out ones are by name. */
export const sorted = (rows: AgentRow[], by = ''): AgentRow[] =>
  rows.toSorted(
    Object.hasOwn(ORDERS, by)
      ? ORDERS[by]
      : (one, other) =>
          one.urgency - other.urgency ||
          (one.state === 'out' ? 0 : one.since - other.since) ||
          compareNames(one.name, other.name),
  );
