// A client of the tests' own beside the demo's: its names are hostile, and its work is written, so that no telephone is needed.
import { readFileSync } from 'node:fs';

import { ask } from './portal.js';

export const COMPANY = 'cmp_portal-test';
/** Another client, without any contact. */
export const QUIET = 'cmp_portal-quiet';
export const MARKUP = '<img src=x onerror=document.title=1>';
export const FORMULA = '=1+1';
const QUEUE = 'que_portal-tasks';
const AGENT = 'agt_portal-pia';

const CLIENT = `
  - id: ${COMPANY}
    name: "${MARKUP}"
    service_level_threshold: 20s
    queues:
      - { id: ${QUEUE}, name: "${FORMULA}", channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
      - { id: que_portal-other, name: Other tasks, channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
  - { id: ${QUIET}, name: Quiet, service_level_threshold: 20s }
`;
/** Callbacks are promised only where there is a way to call. These are due later than any test lasts. */
const TRUNK = '\n  trunks: [{ id: trk_portal, address: "127.0.0.1:9" }]\n  agents_may_call: ["+49 30"]';
const SKILL = '\n  - { id: skl_portal, name: Portal }';
const PERSON = `\n  - { id: ${AGENT}, name: Pia, skills: [skl_portal], sip_user: "1099", sip_password: portal-test, channels: [{ channel: task }] }`;

/** The demo's document, with the test's client, trunk, skill and agent. */
export function document() {
  const demo = readFileSync(new URL('../../../../deploy/demo/operator.yaml', import.meta.url), 'utf8');
  return demo
    .replace(/^operator:/m, `$&${TRUNK}`)
    .replace(/^companies:/m, `$&${CLIENT}`)
    .replace(/^skills:/m, `$&${SKILL}`)
    .replace(/^agents:/m, `$&${PERSON}`);
}

export async function define() {
  const plan = await ask('/v1/directory:plan', { body: { fileName: 'test.yaml', document: document() } });
  if (plan.problems.length > 0) throw new Error(JSON.stringify(plan.problems));
  if (plan.changes.length === 0) return;
  const body = { fileName: 'test.yaml', document: document(), author: 'portal test', baseRevision: plan.baseRevision };
  await ask('/v1/directory:apply', { body });
}

/** A task that waits; gives its contact's id. */
export async function openTask() {
  const body = { queueId: QUEUE, subject: MARKUP, author: 'portal test' };
  return (await ask(`/v1/companies/${COMPANY}/contacts`, { body })).contactId;
}

export const closeTask = (contact) => ask(`/v1/companies/${COMPANY}/contacts/${contact}:close`, { body: {} });
export { AGENT, QUEUE };
