import type { ReactNode } from 'react';

import type { Roster } from '../../../api/rosters';
import { skillsOf } from './skills';

/** An agent's skills, below the name in a row. */
export function AgentSkills({ roster, agentId }: { roster: Roster; agentId: string }): ReactNode {
  const names = skillsOf(roster)
    .filter((it) => it.agentIds.includes(agentId))
    .map((it) => it.name)
    .join(' · ');
  if (!names) return null;
  return (
    <span className="agent-skills cut detail quiet" title={names}>
      {names}
    </span>
  );
}
