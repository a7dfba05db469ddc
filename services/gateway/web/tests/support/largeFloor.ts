/** A floor at the size that the pages are built for: 5,000 agents in 250 teams, and 500 queues of 100 clients. */

import type { Cluster } from './cluster';
import { until } from './until';

export const AGENT_COUNT = 5000;
export const QUEUE_COUNT = 500;
/** A revision is one record, and this one has 1.4 MB. */
export const LARGE_SETTINGS = ['log.record_bytes_max=4194304'];
const TEAM_COUNT = 250;
const CLIENT_COUNT = 100;
const GIVEN = ['Anna', 'Boris', 'Clara', 'David', 'Elena', 'Felix', 'Greta', 'Hugo', 'Irina', 'Jonas'];
const FAMILY = ['Meyer', 'Orlov', 'Novak', 'Berger', 'Sokolov', 'Lang', 'Popa', 'Weiss', 'Kern', 'Marin', 'Roth'];
const SITES = ['sit_berlin', 'sit_leipzig', 'sit_porto', 'sit_varna'];

const many = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

export const agentId = (index: number): string => `agt_large-${index}`;
export const agentName = (index: number): string =>
  `${GIVEN[index % GIVEN.length]} ${FAMILY[index % FAMILY.length]} ${index}`;

const queue = (index: number) =>
  `{ id: que_large-${index}, name: Queue ${index}, channel: task, offer_timeout: 60s, required_skills: [skl_large-${index}] }`;

function agent(index: number): string {
  const phone = `sip_user: '${20_000 + index}', sip_password: portal-test`;
  const skills = [index, index + 7].map((it) => `skl_large-${it % QUEUE_COUNT}`).join(', ');
  const work = `team: tem_large-${index % TEAM_COUNT}, skills: [${skills}], channels: [{ channel: task }]`;
  return `{ id: ${agentId(index)}, name: ${agentName(index)}, ${phone}, ${work} }`;
}

/** Adds the floor to the scene. Its agents take tasks, so that they need no phones. */
export async function addLargeFloor(cluster: Cluster): Promise<void> {
  const each = QUEUE_COUNT / CLIENT_COUNT;
  await cluster.add({
    agents: many(AGENT_COUNT, agent),
    teams: many(TEAM_COUNT, (index) => `{ id: tem_large-${index}, name: Team ${index} }`),
    skills: many(QUEUE_COUNT, (index) => `{ id: skl_large-${index}, name: Skill ${index} }`),
    companies: many(CLIENT_COUNT, (index) => {
      const queues = many(each, (place) => queue(index * each + place)).join(', ');
      return `{ id: cmp_large-${index}, name: Client ${index}, service_level_threshold: 20s, queues: [${queues}] }`;
    }),
  });
}

/** The services may still be busy with the document. */
const send = (command: () => Promise<object>) => command().catch(() => until('an agent is seated', command));

/** A sign-in that got no answer in time may have taken effect. */
function unlessSignedIn(error: unknown): object {
  if (!String(error).includes('already signed in')) throw error;
  return {};
}

/** Signs in the first `count` agents and makes them available. */
export async function seatLargeFloor(cluster: Cluster, count: number): Promise<void> {
  let next = 0;
  const seat = async () => {
    for (let index = next++; index < count; index = next++) {
      const agent_id = agentId(index);
      const siteId = SITES[index % SITES.length];
      await send(() => cluster.post('/v1/agents/{agent_id}:signIn', { agent_id, siteId }).catch(unlessSignedIn));
      await send(() => cluster.post('/v1/agents/{agent_id}:goReady', { agent_id }));
    }
  };
  await Promise.all(many(32, seat));
}
