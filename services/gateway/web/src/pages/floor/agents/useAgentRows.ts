import { useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { alertsQuery, rosterQuery, type FloorFilter } from '../../../api/floor';
import { useNames } from '../../../api/names';
import { useAgents, type Agent } from '../../../api/operator';
import { agentRow, membersOf, onFloor, unlisted, type AgentRow, type Member } from './rows';

/** Returns the row of an agent. A change of one agent leaves the rows of thousands of others as they are. */
function rowCache(members: Map<string, Member> | undefined, name: (id: string) => string) {
  const known = new WeakMap<Agent, AgentRow>();
  return (agent: Agent, limitMs = 0) => {
    const old = known.get(agent);
    if (old?.exceededLimitMs === limitMs) return old;
    const row = agentRow(agent, members?.get(agent.agentId) ?? unlisted(name(agent.agentId)), limitMs);
    known.set(agent, row);
    return row;
  };
}

/** All agents as `everyone`, and those that pass the page's filters as `rows`. */
export function useAgentRows({ client, team, site }: FloorFilter) {
  const agents = useAgents();
  const name = useNames();
  const roster = useQuery(rosterQuery);
  const alerts = useQuery(alertsQuery({ client, team, site })).data?.alerts;
  const rowOf = useMemo(() => rowCache(roster.data && membersOf(roster.data, name), name), [roster.data, name]);
  const everyone = useMemo(() => {
    const breaks = alerts?.flatMap((it) => (it.kind === 'ALERT_KIND_LONG_BREAK' ? it.subjects : []));
    const limits = new Map(breaks?.map((it) => [it.agentId, Number(it.limitMs)]));
    return (agents.all ?? []).map((it) => rowOf(it, limits.get(it.agentId)));
  }, [agents.all, alerts, rowOf]);
  const rows = useMemo(() => onFloor(everyone, { client, team, site }), [everyone, client, team, site]);
  // Without the roster, a filter would show too few agents.
  const known = agents.all !== null && (roster.data !== undefined || !(client || team || site));
  return { everyone, rows, known, agents, roster };
}
