/** Turns what a supervisor wants for several agents into few requests, and the requests that undo them. */

import type { Skill } from '../../../api/floor';

export interface SkillChange {
  agentIds: string[];
  skills: Skill[];
  removedSkillIds: string[];
}

type Skilled = { id: string; skills: Skill[] };

/** The skills with the wanted ones at their levels. With `atLeast`, a higher level stays. */
export function withSkills(own: Skill[], wanted: Skill[], atLeast: boolean): Skill[] {
  const levels = new Map(own.map((it) => [it.skillId, it.level]));
  for (const { skillId, level } of wanted)
    levels.set(skillId, Math.max(level, atLeast ? (levels.get(skillId) ?? 0) : 0));
  return [...levels].map(([skillId, level]) => ({ skillId, level }));
}

/** One request for all agents whose skills change alike. An agent who has `next` already is in none. */
export function changesOf(agents: Skilled[], next: (agent: Skilled) => Skill[]): SkillChange[] {
  const changes = new Map<string, SkillChange>();
  for (const agent of agents) {
    const after = next(agent);
    const skills = after.filter(
      ({ skillId, level }) => !agent.skills.some((it) => it.skillId === skillId && it.level === level),
    );
    const removedSkillIds = agent.skills.map((it) => it.skillId).filter((id) => !after.some((it) => it.skillId === id));
    if (skills.length + removedSkillIds.length === 0) continue;
    const key = JSON.stringify([skills, removedSkillIds]);
    const change = changes.get(key) ?? { agentIds: [], skills, removedSkillIds };
    change.agentIds.push(agent.id);
    changes.set(key, change);
  }
  return [...changes.values()];
}
