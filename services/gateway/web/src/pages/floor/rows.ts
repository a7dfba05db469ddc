/** The rows of the floor's two tables, with their order and filters. */

import type { Agent, Queue } from '../../api/operator';
import type { Figures } from '../../api/reports/reporting';
import { stateOf, STATES, type State } from '../staff/activity';
import type { ServiceLevel } from './figures';

export interface QueueRow extends ServiceLevel {
  queue: Queue;
  /** Empty without contacts today; `undefined` while the report is not known. */
  figures: Figures[] | undefined;
}

export const isHealthy = ({ queue, missed }: QueueRow): boolean =>
  !missed && !queue.switched && queue.waitingCount === 0;

/** Waiting contacts first, then the shortfall against the target, then the busiest. */
export function worstFirst(one: QueueRow, other: QueueRow): number {
  const shortfall = ({ level = 1, target = 0 }: QueueRow) => Math.max(0, target - level);
  const offered = ({ figures }: QueueRow) => Number(figures?.[0]?.enteredCount ?? 0);
  return (
    other.queue.waitingCount - one.queue.waitingCount ||
    shortfall(other) - shortfall(one) ||
    Number(isHealthy(one)) - Number(isHealthy(other)) ||
    offered(other) - offered(one)
  );
}

export interface AgentRow {
  id: string;
  agent: Agent;
  name: string;
  state: State;
  since: number;
  /** The limit of a break that has exceeded it; zero otherwise. */
  exceededLimitMs: number;
}

export function agentRow(agent: Agent, name: string, limits: Map<string, number>, now: number): AgentRow {
  const [state, since] = [stateOf(agent), Number(agent.sinceMs)];
  const limit = state === 'break' ? (limits.get(agent.reason) ?? 0) : 0;
  return { id: agent.agentId, agent, name, state, since, exceededLimitMs: now - since > limit ? limit : 0 };
}

export interface AgentFilter {
  q?: string | undefined;
  /** A state, or `overdue` for breaks over their limit. */
  state?: string | undefined;
}

export function matching(rows: AgentRow[], { q = '', state }: AgentFilter): AgentRow[] {
  const words = q.toLowerCase().split(/\s+/).filter(Boolean);
  const named = (row: AgentRow) => {
    const name = row.name.toLowerCase();
    return words.every((word) => name.includes(word));
  };
  const inState = (row: AgentRow) => !state || (state === 'overdue' ? row.exceededLimitMs > 0 : row.state === state);
  return rows.filter((row) => inState(row) && named(row));
}

const collator = new Intl.Collator(undefined, { numeric: true });
const urgency = (row: AgentRow) => (row.exceededLimitMs > 0 ? 0.5 : STATES.indexOf(row.state));
const signedOut = (row: AgentRow) => Number(row.state === 'out');

const ORDERS: Record<string, (one: AgentRow, other: AgentRow) => number> = {
  name: (one, other) => collator.compare(one.name, other.name),
  time: (one, other) => signedOut(one) - signedOut(other) || one.since - other.since,
};

/** By `name` or `time`; otherwise the agents that need attention come first. */
export const sorted = (rows: AgentRow[], by = ''): AgentRow[] =>
  rows.toSorted(
    Object.hasOwn(ORDERS, by) ? ORDERS[by] : (one, other) => urgency(one) - urgency(other) || one.since - other.since,
  );
