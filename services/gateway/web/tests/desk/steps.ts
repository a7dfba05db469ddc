import type { Cluster } from '../support/cluster';
import { CHATS, HELIO, VERA } from '../support/scene';
import { until } from '../support/until';

export function addInbox(cluster: Cluster): Promise<void> {
  const inboxes = `    inboxes: [{ id: inb_app, name: App, queue: ${CHATS.id}, api: { files: true } }]\n`;
  return cluster.apply(cluster.document.replace('    flows:\n', `${inboxes}    flows:\n`));
}

/** A customer writes from the address `FIRSTNAME@home.example`. */
export function write(cluster: Cluster, name: string, text: string) {
  const address = `${name.replace(/ .*/, '').toLowerCase()}@home.example`;
  const message = { company_id: HELIO, inbox_id: 'inb_app', externalId: name + text, address, name, text };
  return until('channels has the inbox', () =>
    cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', message),
  );
}

export async function startShift(cluster: Cluster): Promise<void> {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
}
