import { expect, test } from 'vitest';

import { alertsOf, isSnoozed } from './alerts';
import { agentRow, matching, sorted } from './rows';

const NOW = 1_000_000_000;
const MINUTE_MS = 60_000;
const LIMITS = new Map([['lunch', 30 * MINUTE_MS]]);

function agent(name, activity, minutes, more = {}) {
  const since = { activity: `AGENT_ACTIVITY_${activity}`, sinceMs: String(NOW - minutes * MINUTE_MS) };
  return agentRow({ agentId: `agt_${name}`, reachable: true, channels: [], ...since, ...more }, name, LIMITS, NOW);
}

const queue = (queueId, waitingCount, waitedMs) => ({
  queue: { queueId, waitingCount, longestWaitingSinceMs: String(NOW - waitedMs) },
  missed: false,
});

const AGENTS = [
  agent('Ida Brandt', 'READY', 1),
  agent('Paul Richter', 'NOT_READY', 41, { reason: 'lunch' }),
  agent('Ute Lorenz', 'NOT_READY', 29, { reason: 'lunch' }),
  agent('Ravi Nair', 'NOT_READY', 300, { reason: 'training' }),
  agent('Selma Aydin', 'READY', 2, { reachable: false }),
  agent('Tom Brandt', 'READY', 3, { reachable: false, channels: [{ channel: 'CHANNEL_CHAT' }] }),
];
const names = (rows) => rows.map((it) => it.name);

test('callers come first, and many queues or agents with one cause share an alert', () => {
  const queues = [queue('a', 9, 90_000), queue('b', 3, 30_000), queue('c', 2, 20_000), queue('d', 1, 19_999)];
  const told = alertsOf(queues, AGENTS, 20_000, NOW).map((it) => [
    it.cause,
    it.queues?.map((row) => row.queue.queueId) ?? names(it.agents),
  ]);
  expect(told).toEqual([
    ['longWait', ['a']],
    ['longWait', ['b', 'c']],
    ['unreachable', ['Selma Aydin']],
    ['overdue', ['Paul Richter']],
  ]);
});

test('a snoozed alert returns when its time is over, or when another agent joins it', () => {
  const [alert] = alertsOf([], AGENTS, 0, NOW);
  const snoozed = Object.fromEntries(alert.members.map((member) => [member, NOW + MINUTE_MS]));
  expect(isSnoozed(alert, snoozed, NOW)).toBe(true);
  expect(isSnoozed(alert, snoozed, NOW + MINUTE_MS)).toBe(false);
  const [grown] = alertsOf([], [...AGENTS, agent('Jo', 'READY', 0, { lost: true })], 0, NOW);
  expect(isSnoozed(grown, snoozed, NOW)).toBe(false);
});

test('agents that need attention come first; words match in any order and case', () => {
  expect(names(sorted(AGENTS)).slice(0, 2)).toEqual(['Selma Aydin', 'Paul Richter']);
  expect(names(matching(AGENTS, { q: ' brandt IDA' }))).toEqual(['Ida Brandt']);
  expect(names(matching(AGENTS, { state: 'overdue' }))).toEqual(['Paul Richter']);
});
