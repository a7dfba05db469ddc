// Clients of the tests' own beside the demo's. One has hostile names and digital contacts; another takes calls.
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';

import { Phone } from './phone.js';
import { ask, open } from './portal.js';

export const COMPANY = 'cmp_portal-test';
/** Another client, without any contact. */
export const QUIET = 'cmp_portal-quiet';
export const MARKUP = '<img src=x onerror=document.title=1>';
export const FORMULA = '=1+1';
export const QUEUE = 'que_portal-tasks';
export const AGENT = 'agt_portal-pia';

/** The client that takes calls. Its ids say nothing of its names, so a page that shows a prettified id fails. */
export const HELIO = 'cmp_portal-h';
export const SUPPORT = { id: 'que_portal-h1', number: '+493023125901' };
export const REFUNDS = { id: 'que_portal-h2', number: '+493023125902' };
export const CHATS = { id: 'que_portal-h3' };
export const VERA = { id: 'agt_portal-41', login: 'vera', user: '1091' };
export const MIRA = { id: 'agt_portal-42', login: 'mira', user: '1092' };
export const OLGA = { id: 'agt_portal-43', login: 'olga', user: '1093' };
const PASSWORD = 'portal-test';

const CLIENTS = `
  - id: ${COMPANY}
    name: "${MARKUP}"
    service_level_threshold: 20s
    queues:
      - { id: ${QUEUE}, name: "${FORMULA}", channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
      - { id: que_portal-other, name: Other tasks, channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
  - { id: ${QUIET}, name: Quiet, service_level_threshold: 20s }
  - id: ${HELIO}
    name: Helio Mobile
    service_level_threshold: 20s
    wrap_up_codes:
      - { code: solved, meaning: Problem solved }
      - { code: sold, meaning: Plan sold }
    scripts:
      - id: scr_portal-h
        title: Greeting
        text: "Ask for the **customer number**. See [Prices](https://helio.example/prices). ${MARKUP}"
    queues:
      - id: ${SUPPORT.id}
        name: Technical support
        required_skills: [skl_portal-h1]
        offer_timeout: 60s
        wrap_up: 10m
        wrap_up_extension_max: 5m
        wrap_up_code: required
        recording: always
      - id: ${REFUNDS.id}
        name: Refunds
        required_skills: [skl_portal-h2]
        offer_timeout: 60s
        wrap_up: 1s
        wrap_up_code: required
      - { id: ${CHATS.id}, name: Web chat, channel: chat, offer_timeout: 60s, required_skills: [skl_portal-h1] }
    flows:
      - { id: flw_portal-h1, queue: ${SUPPORT.id} }
      - { id: flw_portal-h2, queue: ${REFUNDS.id} }
    numbers:
      - { number: "${SUPPORT.number}", flow: flw_portal-h1 }
      - { number: "${REFUNDS.number}", flow: flw_portal-h2 }
`;
const SKILLS = `
  - { id: skl_portal, name: Portal }
  - { id: skl_portal-h1, name: Helio support }
  - { id: skl_portal-h2, name: Helio refunds }`;
const line = ({ id, user }) => `id: ${id}, sip_user: "${user}", sip_password: ${PASSWORD}`;
const AGENTS = `
  - { ${line({ id: AGENT, user: '1099' })}, name: Pia, skills: [skl_portal], channels: [{ channel: task }] }
  - { ${line(VERA)}, name: Vera Schneider, skills: [skl_portal-h1],
      channels: [{ channel: voice }, { channel: chat, capacity: 2, interrupted_by: [voice] }] }
  - { ${line(MIRA)}, name: Mira Lindt, skills: [skl_portal-h2] }
  - { ${line(OLGA)}, name: Olga Petrova, skills: [skl_portal] }`;
const PEOPLE = `
  - { login: ${VERA.login}, name: Vera Schneider, role: agent, agent: ${VERA.id} }
  - { login: ${MIRA.login}, name: Mira Lindt, role: agent, agent: ${MIRA.id} }
  - { login: ${OLGA.login}, name: Olga Petrova, role: supervisor, agent: ${OLGA.id} }`;

/** Callbacks and outbound calls need a trunk. This phone is the carrier for as long as the test file runs. */
let carrier;
after(async () => {
  if (!carrier) return;
  const stopping = carrier;
  carrier = undefined;
  await apply().finally(() => stopping.stop());
});

/** The demo's document, with the tests' clients, trunk, skills, agents and people. */
export function document() {
  const { TRUNKLINE_DOCUMENT } = process.env;
  if (!TRUNKLINE_DOCUMENT) throw new Error('TRUNKLINE_DOCUMENT must be the path of the document that the demo applied');
  const demo = readFileSync(TRUNKLINE_DOCUMENT, 'utf8');
  const trunk = `\n  trunks: [{ id: trk_portal, address: "${carrier?.address}" }]\n  agents_may_call: ["+49 30"]`;
  const added = { operator: carrier ? trunk : '', companies: CLIENTS, skills: SKILLS, agents: AGENTS, people: PEOPLE };
  return Object.entries(added).reduce(
    (text, [key, more]) => text.replace(new RegExp(`^${key}:`, 'm'), `$&${more}`),
    demo,
  );
}

async function apply() {
  const body = { fileName: 'test.yaml', document: document() };
  const plan = await ask('/v1/directory:plan', { body });
  if (plan.problems.length > 0) throw new Error(JSON.stringify(plan.problems));
  if (plan.changes.length === 0) return;
  await ask('/v1/directory:apply', { body: { ...body, author: 'portal test', baseRevision: plan.baseRevision } });
}

export async function define() {
  carrier ??= await Phone.start('carrier');
  await apply();
  await until('agent-state knows the agents', () => agentView(OLGA.id));
  await until('routing knows the queues', async () => (await ask(`/v1/queues?companyId=${HELIO}`)).queues.length > 0);
  // A chat that a failed test left waiting would go to the next test's agent.
  const { queues } = await ask(`/v1/queues?companyId=${HELIO}`);
  for (const { contactId } of queues.find((it) => it.queueId === CHATS.id).waiting) {
    await ask(`/v1/companies/${HELIO}/contacts/${contactId}:close`, { body: {} });
  }
}

/** Polls the gateway until `read` returns something, and returns that. */
export async function until(what, read) {
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await pause(100)) {
    const found = await read();
    if (found) return found;
  }
  throw new Error(`timed out until ${what}`);
}

export const agentView = async (id) => (await ask(`/v1/agents?agentIds=${id}`)).agents[0];
export const command = (agent, verb, body = {}) => ask(`/v1/agents/${agent}:${verb}`, { body });

/** A page that is signed in as a person, by a one-time link. */
export async function openAs(browser, login, at, options = {}) {
  const { link } = await ask('/session/links', { body: { login } });
  return open(browser, { key: null, at: `${at}#link=${link}`, ...options });
}

export async function signOut(id) {
  for (const slot of (await agentView(id)).slots) {
    if (slot.channel !== 'CHANNEL_UNSPECIFIED' && slot.activity !== 'AGENT_ACTIVITY_WRAP_UP') {
      await ask(`/v1/companies/${slot.companyId}/contacts/${slot.contactId}:close`, { body: {} });
    }
  }
  const forced = { presence: 'PRESENCE_WANTED_SIGNED_OUT', author: 'portal test', reason: 'the test is over' };
  if ((await agentView(id)).sessionId) await command(id, 'force', forced);
  await until(`${id} is signed out`, async () => !(await agentView(id)).sessionId);
}

/** An available agent with a registered phone, until the test `t` ends. */
export async function seat(t, agent) {
  const phone = await Phone.start(agent.user);
  t.after(() => phone.stop().finally(() => signOut(agent.id)));
  await signOut(agent.id);
  await phone.register(PASSWORD);
  await command(agent.id, 'signIn');
  await command(agent.id, 'goReady');
  return phone;
}

/** A caller of a queue, until the test `t` ends. */
export async function dial(t, queue, from = '+491713920077') {
  const phone = await Phone.start(from);
  t.after(() => phone.stop());
  await phone.call(queue.number);
  return phone;
}

/** Opens a digital contact and returns its id. */
export async function openContact(company, queueId, subject) {
  const body = { queueId, subject, author: 'portal test' };
  return (await ask(`/v1/companies/${company}/contacts`, { body })).contactId;
}

export const openTask = () => openContact(COMPANY, QUEUE, MARKUP);
export const closeTask = (contact) => ask(`/v1/companies/${COMPANY}/contacts/${contact}:close`, { body: {} });
