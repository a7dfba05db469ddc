import { expect, test } from 'vitest';

import type { Roster, SkillCover } from '../../../api/rosters';
import { coveredMisses, coverOf, skillWithQueue, stateOf, withAgentsOf, worstSkillsFirst } from './skills';

const skill = (name: string, more: Partial<SkillCover> = {}): SkillCover => ({
  name,
  queueIds: [`que_${name}`],
  agentIds: [],
  neededCount: [1, 3],
  scheduledCount: [2, 1],
  missingMs: '0',
  unstaffedMs: '0',
  ...more,
});

test('any of its queues finds a skill, unless it is the only one', () => {
  const english = skill('en', { queueIds: ['que_calls', 'que_chats'] });
  const skills = [skill('de'), english];
  expect(skillWithQueue({ skills }, 'que_chats')).toBe(english);
  expect(skillWithQueue({ skills }, 'que_gone')).toBeUndefined();
  expect(skillWithQueue({ skills }, undefined)).toBeUndefined();
  expect(skillWithQueue({ skills: [english] }, 'que_calls')).toBeUndefined();
});

test('time without an agent comes before more missing time, and a skill without a forecast is not covered', () => {
  const skills = worstSkillsFirst([
    skill('b', { neededCount: [] }),
    skill('a'),
    skill('c', { missingMs: '900' }),
    skill('d', { missingMs: '10000' }),
    skill('e', { missingMs: '20', unstaffedMs: '10' }),
  ]);
  expect(skills.map(stateOf)).toEqual([
    { state: 'unstaffed', ms: 10 },
    { state: 'missing', ms: 10_000 },
    { state: 'missing', ms: 900 },
    { state: 'covered', ms: 0 },
    { state: 'unknown', ms: 0 },
  ]);
});

test('the group misses the agents that the server says, even with more scheduled than needed', () => {
  const roster = { neededCount: [4, 4], scheduledCount: [9, 4], missingCount: [1, 2] };
  expect(coverOf(roster, undefined).missing).toEqual([1, 2]);
  expect(coverOf(roster, skill('en'))).toEqual({ needed: [1, 3], scheduled: [2, 1], missing: [0, 2] });
});

test('a skill keeps its own agents and their shifts', () => {
  const [ann, ben] = [{ agentId: 'agt_ann' }, { agentId: 'agt_ben' }];
  const roster = { agents: [ann, ben], shifts: [ben, ann, ben] } as Roster;
  expect(withAgentsOf(roster, skill('en', { agentIds: ['agt_ben'] }))).toEqual({ agents: [ben], shifts: [ben, ben] });
  expect(withAgentsOf(roster, undefined)).toBe(roster);
});

test('a covered skill is named when the played week is below its target', () => {
  const levels = { de: 8_000, en: 7_900, nl: 5_500, fr: 2_000 };
  const played = Object.entries(levels).map(([name, level]) => ({
    name,
    queueIds: [`que_${name}`],
    offeredCount: '1',
    abandonedCount: '0',
    targetBasisPoints: 8_000,
    answerWaitMs: '0',
    days: [],
    serviceLevelBasisPoints: level,
  }));
  const skills = Object.keys(levels).map((name) => skill(name, { missingMs: name === 'fr' ? '900000' : '0' }));
  expect(coveredMisses({ skills }, played).map((it) => it.name)).toEqual(['nl', 'en']);
});
