/** Selects and orders what the server says of a staff group's skills. */

import type { WhatIfQueues } from '../../../api/reports/forecast';
import type { Roster, SkillCover } from '../../../api/rosters';
import { compareNames } from '../../../format/text';
import { misses, worstFirst } from '../../forecast/queueLevels';

/** The skills that the page tells apart. A single skill is the whole group. */
export const skillsOf = (roster: Pick<Roster, 'skills'>): SkillCover[] =>
  roster.skills.length > 1 ? roster.skills : [];

/** Any of its queues finds a skill, because its first one can differ from week to week. */
export const skillWithQueue = (roster: Pick<Roster, 'skills'>, queueId: string | undefined): SkillCover | undefined =>
  skillsOf(roster).find((it) => it.queueIds.includes(queueId ?? ''));

/** Time without an agent weighs more than missing time, as in the server's order of shortfalls. */
export const worstSkillsFirst = (skills: SkillCover[]): SkillCover[] =>
  skills.toSorted(
    (one, other) =>
      Number(other.unstaffedMs) - Number(one.unstaffedMs) ||
      Number(other.missingMs) - Number(one.missingMs) ||
      compareNames(one.name, other.name),
  );

export function stateOf(skill: SkillCover): { state: 'unknown' | 'unstaffed' | 'missing' | 'covered'; ms: number } {
  if (skill.neededCount.length === 0) return { state: 'unknown', ms: 0 };
  if (Number(skill.unstaffedMs) > 0) return { state: 'unstaffed', ms: Number(skill.unstaffedMs) };
  return { state: Number(skill.missingMs) > 0 ? 'missing' : 'covered', ms: Number(skill.missingMs) };
}

/** The played skills that lack no agent and miss their target, the worst first. */
export function coveredMisses(roster: Pick<Roster, 'skills'>, played: WhatIfQueues[]): WhatIfQueues[] {
  const covered = (it: WhatIfQueues) => {
    const skill = skillWithQueue(roster, it.queueIds[0]);
    return skill !== undefined && stateOf(skill).state === 'covered';
  };
  return worstFirst(played.filter((it) => misses(it) && covered(it)));
}

/** The chart's figures. The group can miss agents of a skill while it has enough in all, so only the server knows how many. */
export function coverOf(
  roster: Pick<Roster, 'neededCount' | 'scheduledCount' | 'missingCount'>,
  skill: SkillCover | undefined,
): Record<'needed' | 'scheduled' | 'missing', number[]> {
  const { neededCount: needed, scheduledCount: scheduled } = skill ?? roster;
  const missing = skill ? needed.map((count, at) => Math.max(0, count - (scheduled[at] ?? 0))) : roster.missingCount;
  return { needed, scheduled, missing };
}

/** The roster with only the agents who have the skill, and their shifts. */
export function withAgentsOf(roster: Roster, skill: SkillCover | undefined): Roster {
  if (!skill) return roster;
  const ids = new Set(skill.agentIds);
  const skilled = (it: { agentId: string }) => ids.has(it.agentId);
  return { ...roster, agents: roster.agents.filter(skilled), shifts: roster.shifts.filter(skilled) };
}
