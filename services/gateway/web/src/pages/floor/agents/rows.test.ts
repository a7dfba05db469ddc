import { expect, test } from 'vitest';

import { agentRow, matching, membersOf, onFloor, sorted } from './rows';
import { changesOf, withSkills } from './skillChanges';

const NOW = 1_000_000_000;
const MINUTE_MS = 60_000;
const [german, greek] = ['skl_de', 'skl_el'].map((skillId) => (level) => ({ skillId, level }));

const MEMBERS = membersOf(
  {
    profiles: [
      { skills: [german(10)], companyIds: ['cmp_a'] },
      { skills: [german(3), greek(10)], companyIds: ['cmp_b'] },
    ],
    agents: ['Ida Brandt', 'Paul Richter', 'Selma Aydin', 'Tom Brandt'].map((agentId, index) => ({
      agentId,
      teamId: index < 2 ? 'tem_early' : 'tem_late',
      siteId: 'sit_porto',
      extension: `104${index}`,
      profileIndex: index % 2,
    })),
  },
  (id) => id,
);

function agent(agentId, activity, minutes, more = {}, limitMs = 0) {
  const since = { activity: `AGENT_ACTIVITY_${activity}`, sinceMs: String(NOW - minutes * MINUTE_MS) };
  return agentRow(
    { agentId, reachable: true, channels: [], slots: [], ...since, ...more },
    MEMBERS.get(agentId),
    limitMs,
  );
}

const AGENTS = [
  agent('Ida Brandt', 'TALKING', 1, { slots: [{ companyId: 'cmp_b' }] }, 30 * MINUTE_MS),
  agent('Paul Richter', 'NOT_READY', 41, { reason: 'lunch' }, 30 * MINUTE_MS),
  agent('Selma Aydin', 'READY', 2, { reachable: false, siteId: 'sit_home' }),
  agent('Tom Brandt', 'READY', 3, { reachable: false, channels: [{ channel: 'CHANNEL_CHAT' }] }),
];
const names = (rows) => rows.map((it) => it.name.split(' ')[0]).join(' ');

test('agents that need attention come first; words match name and extension in any order and case', () => {
  expect(names(sorted(AGENTS))).toBe('Selma Paul Ida Tom');
  expect(names(matching(AGENTS, { q: ' brandt IDA' }))).toBe('Ida');
  expect(names(matching(AGENTS, { q: '1043' }))).toBe('Tom');
  expect(names(matching(AGENTS, { state: 'overdue' }))).toBe('Paul');
  expect(names(matching(AGENTS, { skills: [german(5)] }))).toBe('Ida Selma');
});

test('a client’s agents can serve it or do so now, and the site of a session goes before the usual one', () => {
  expect(names(onFloor(AGENTS, { client: 'cmp_b' }))).toBe('Ida Paul Tom');
  expect(names(onFloor(AGENTS, { team: 'tem_late', site: 'sit_porto' }))).toBe('Tom');
});

test('adding agents to a queue lowers no level, and agents who change alike share a request', () => {
  expect(changesOf(AGENTS, (it) => withSkills(it.skills, [german(5), greek(1)], true))).toEqual([
    { agentIds: ['Ida Brandt', 'Selma Aydin'], skills: [greek(1)], removedSkillIds: [] },
    { agentIds: ['Paul Richter', 'Tom Brandt'], skills: [german(5)], removedSkillIds: [] },
  ]);
  expect(changesOf(AGENTS, () => [german(10)])).toEqual([
    { agentIds: ['Paul Richter', 'Tom Brandt'], skills: [german(10)], removedSkillIds: ['skl_el'] },
  ]);
});
