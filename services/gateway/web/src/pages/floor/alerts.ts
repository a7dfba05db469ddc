/** What needs a supervisor's decision, grouped by cause. Callers come before agents. */

import type { AgentRow, QueueRow } from './rows';

/** More queues than this with one cause share an alert, so that one cause cannot bury the others. */
const SINGLE_COUNT_MAX = 2;

export type QueueCause = 'longWait' | 'switched' | 'belowTarget';

export type Alert = {
  key: string;
  /** One entry for each occurrence. Snoozing covers the entries that the alert had at that time. */
  members: string[];
  /** Unix time of the oldest occurrence; zero when it has none. */
  since: number;
} & ({ cause: QueueCause; queues: QueueRow[] } | { cause: 'unreachable' | 'overdue'; agents: AgentRow[] });

/** `queues` are in the order in which their alerts are to appear. */
export function alertsOf(queues: QueueRow[], agents: AgentRow[], waitMsMin: number, now: number): Alert[] {
  const waitsLong = ({ queue }: QueueRow) =>
    !queue.switched && queue.waitingCount > 0 && now - Number(queue.longestWaitingSinceMs) >= waitMsMin;
  return [
    ...ofQueues('longWait', queues.filter(waitsLong), (it) => Number(it.queue.longestWaitingSinceMs)),
    ...ofQueues(
      'switched',
      queues.filter((it) => it.queue.switched),
      (it) => Number(it.queue.switched?.sinceMs),
    ),
    ...ofQueues(
      'belowTarget',
      queues.filter((it) => it.missed),
      () => 0,
    ),
    ...ofAgents(
      'unreachable',
      agents.filter((it) => it.state === 'unreachable'),
    ),
    ...ofAgents(
      'overdue',
      agents.filter((it) => it.exceededLimitMs > 0),
    ),
  ];
}

function ofQueues(cause: QueueCause, rows: QueueRow[], since: (row: QueueRow) => number): Alert[] {
  const groups = rows.length > SINGLE_COUNT_MAX ? [rows.slice(0, 1), rows.slice(1)] : rows.map((it) => [it]);
  return groups.map((queues) => ({
    cause,
    queues,
    key: `${cause} ${queues[0]?.queue.queueId}`,
    members: queues.map((it) => `${cause} ${it.queue.queueId}`),
    since: Math.min(...queues.map(since)),
  }));
}

function ofAgents(cause: 'unreachable' | 'overdue', rows: AgentRow[]): Alert[] {
  const agents = rows.toSorted((one, other) => one.since - other.since);
  const members = agents.map((it) => `${cause} ${it.id} ${it.since}`);
  return agents[0] ? [{ cause, agents, key: cause, members, since: agents[0].since }] : [];
}

/** Unix time until which each member of an alert is snoozed. */
export type Snoozed = Record<string, number>;

export const isSnoozed = (alert: Alert, snoozed: Snoozed, now: number): boolean =>
  alert.members.every((member) => (snoozed[member] ?? 0) > now);
