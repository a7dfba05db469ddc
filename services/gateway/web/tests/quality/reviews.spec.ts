// After an evaluation is shared: the agent hears or reads the contact, an evaluator corrects it, and the client appeals.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { CHATS, HELIO, MARKUP, MIRA, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';

const ADDED = `    inboxes: [{ id: inb_app, name: App, queue: ${CHATS.id}, api: { window: 24h } }]
    evaluation_forms:
      - id: frm_all
        title: All
        groups: [{ title: All, questions: [{ key: greeted, text: Greeted }, { key: tone, text: Tone, answer: scale, points: 3 }] }]
    scripts:
`;
const ASSIGNMENTS = '/v1/companies/{company_id}/contacts/{contact_id}/assignments';
const BYTES_PER_MS = 16;

test.beforeEach(({ cluster }) => cluster.apply(cluster.document.replace('    scripts:\n', ADDED)));

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const answer = (page: Page, question: string, word: string) =>
  page.getByRole('group', { name: question }).getByLabel(word).check();

/** Olga shares a score of 50 %. Returns its page, and the agent's path to it. */
async function share(cluster: Cluster, contact_id: string, agentId: string) {
  const ids = { company_id: HELIO, contact_id };
  const evaluation_id = await until(
    'quality has the ended contact',
    async () => (await cluster.post(ASSIGNMENTS, { ...ids, agentId })).evaluation?.evaluationId,
  );
  const answers = ['greeted', 'tone'].map((key) => ({ key, pointCount: 1 }));
  const assessment = { answers, marks: [{ recording: 1, offsetMs: '200', comment: 'Too fast' }] };
  await cluster.post(`${ASSIGNMENTS}/{evaluation_id}:submit`, {
    ...ids,
    evaluation_id,
    author: 'olga',
    assessment,
    released: true,
  });
  return {
    page: `/${HELIO}/quality/${contact_id}/${evaluation_id}`,
    own: `/v1/agents/${agentId}/companies/${HELIO}/contacts/${contact_id}/evaluations/${evaluation_id}`,
  };
}

/** One contact in Helen's thread, which Vera answers. */
async function chat(cluster: Cluster, text: string) {
  const message = { company_id: HELIO, inbox_id: 'inb_app', externalId: text, address: 'helen', text };
  const { contactId: contact_id, number } = await until('the inbox is there', () =>
    cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', message),
  );
  const ids = { contact_id, agentId: VERA.id };
  await until('Vera has the chat', () => cluster.post('/v1/contacts/{contact_id}:take', ids));
  const reply = { contact_id, agent_id: VERA.id, commandId: `cmd_${text}`, lastSeenNumber: number, text: `Re ${text}` };
  await until('Vera has replied', () => cluster.post('/v1/agents/{agent_id}/contacts/{contact_id}:reply', reply));
  await cluster.post('/v1/contacts/{contact_id}:complete', { ...ids, lastSeenNumber: number });
  return contact_id;
}

test('an agent hears the own part of a transferred call, and no other @short', async ({ cluster, phones, signIn }) => {
  await Promise.all([phones.seat(VERA), phones.seat(MIRA)]);
  const caller = await phones.dial(SUPPORT.number);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await caller.speak(1000);
  // A warm transfer keeps both agents in one recording.
  const call = { contact_id: contactId, agentId: VERA.id };
  await until('Mira is consulted', () =>
    cluster.post('/v1/contacts/{contact_id}:consult', { ...call, toAgentId: MIRA.id }),
  );
  await cluster.slot(MIRA.id, 'ON_HOLD');
  await until('Mira has the caller', () => cluster.post('/v1/contacts/{contact_id}:handOver', call));
  await cluster.slot(VERA.id, 'WRAP_UP');
  await caller.speak(1000);
  await caller.hangUp();
  const [{ own }, miras] = [await share(cluster, contactId, VERA.id), await share(cluster, contactId, MIRA.id)];

  const vera = await signIn('agent', '/my-quality');
  await vera.locator('summary').waitFor();
  const whole = `/v1/companies/${HELIO}/contacts/${contactId}`;
  const get = (path: string) => vera.request.get(path);
  for (const path of [whole, miras.own, miras.own.replace(MIRA.id, VERA.id)])
    expect((await get(`${path}/recording`)).status(), path).toBe(404);
  const spanOf = async (path: string) =>
    (await cluster.request<{ recordings: { spans: { fromMs: string; toMs: string }[] }[] }>('GET', `${path}/call`))
      .recordings[0]?.spans[0];
  const span = await spanOf(own);
  expect(Number(span?.toMs)).toBeLessThanOrEqual(Number((await spanOf(miras.own))?.fromMs));
  await expect(async () => {
    const headers = { authorization: `Bearer ${cluster.key}` };
    const expected = await (await vera.request.get(`${whole}/recording`, { headers })).body();
    const offset = (ms = '0') => Math.min(expected.length, expected.indexOf('data') + 8 + Number(ms) * BYTES_PER_MS);
    expected.fill(0xff, offset(), offset(span?.fromMs)).fill(0xff, offset(span?.toMs));
    const heard = await get(`${own}/recording`);
    expect(heard.headers()['x-trunkline-masking']).toBe('none');
    expect((await heard.body()).equals(expected)).toBe(true);
  }).toPass();

  await vera.locator('summary').click();
  await expect(button(vera, 'Play')).toBeVisible();
  await expect(vera.locator('.player circle')).toHaveCount(1);
  await expectAccessible(vera);
  await expect
    .poll(async () => (await cluster.get('/v1/audit')).entries.map((it) => it.entry))
    .toContainEqual(
      expect.objectContaining({ action: 'recording_heard', actor: 'vera', companyId: HELIO, subject: contactId }),
    );
});

test('an agent reads the evaluated chat without the other contacts of its thread @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  await chat(cluster, 'first');
  await share(cluster, await chat(cluster, 'second'), VERA.id);
  await chat(cluster, 'third');
  const vera = await signIn('agent', '/my-quality');
  await vera.locator('summary').click();
  await expect(vera.locator('.bubble')).toHaveText(['second', 'Re second']);
});

test('an evaluator corrects a score, the client appeals it, and a second evaluator decides @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  const { page } = await share(cluster, await chat(cluster, 'hello'), VERA.id);
  const [olga, ada] = [await signIn('supervisor', page), await signIn('administrator', page)];
  for (const [evaluator, points] of [
    [olga, '3'],
    [ada, '0'],
  ] as const) {
    await button(evaluator, 'Correct the score').click();
    await answer(evaluator, 'Tone', points);
    await button(evaluator, 'Save the correction').click();
    await evaluator.getByRole('dialog').getByRole('textbox').fill('Misread');
  }
  await submit(olga, 'Save the correction');
  await ada.getByRole('dialog').getByRole('button', { name: 'Save the correction' }).click();
  await expect(ada.getByText('The evaluation has changed since you opened it.')).toBeVisible();

  const reader = await signIn('reader', page);
  await expect(reader.locator('.review')).toHaveText(/Corrected .*50.* → 100.*Tone: 1 → 3Misread$/);
  await expect(button(reader, 'Appeal')).toHaveCount(0);
  const [client, vera] = [await signIn('manager', page), await signIn('agent', '/my-quality')];
  await vera.locator('summary', { hasText: 'Correction' }).click();
  for (const [party, question, Grounds] of [
    [client, 'Greeted', MARKUP],
    [vera, 'Tone', 'Between us'],
  ] as const) {
    await button(party, 'Appeal').click();
    await party.getByRole('checkbox', { name: question }).check();
    await submit(party, 'Appeal', { Grounds });
  }

  await ada.goto('/quality/appeals');
  await ada
    .getByRole('row', { name: /Client’s appeal, Agent’s appeal/ })
    .getByRole('link')
    .click();
  await answer(ada, 'Greeted', 'No');
  for (const Grounds of ['No greeting', 'Between us too']) {
    await button(ada, 'Decide the appeal').click();
    await submit(ada, 'Decide the appeal', { Grounds });
  }
  await expect(ada.locator('.review')).toContainText(['Olga Petrova: ', /Ines: .*Ada: /]);
  await client.reload();
  await expect(client.locator('.review')).toHaveText([
    /^Correction/,
    /onerror.*100.* → 75.*Greeted: Yes → NoNo greeting$/,
    /^Agent’s appeal.*ToneDecided .*the answers stand$/,
  ]);
  await expectAccessible(client);
});
