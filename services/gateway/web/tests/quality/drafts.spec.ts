// Drafts by a language model, from the consent to the stored note and the shared evaluation.
import type { Page } from '@playwright/test';

import { addInbox, startShift, write } from '../desk/steps';
import { applyChanges, button } from '../onboarding/steps';
import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { test as base, expect } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, MARKUP, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';
import { GREETING, MockModel } from './model';

const CONTACT = '/v1/companies/{company_id}/contacts/{contact_id}';
const ASSIGNMENT = `${CONTACT}/assignments/{evaluation_id}` as const;
const CONSENT = '    drafts: { server: 127.0.0.1, summaries: true, evaluations: true, monthly_tokens: 1000000 }\n';
const FORM = `    evaluation_forms:
      - id: frm_chat
        title: Chat
        groups:
          - title: Opening
            questions:
              - { key: greeted, text: Used the greeting }
              - { key: named, text: Named the client }
              - { key: solved, text: Solved the problem }
`;

const test = base.extend<{ model: MockModel }>({
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
  model: async ({}, provide) => {
    const model = new MockModel();
    await provide(model);
    model.server.close();
  },
  settings: async ({ model }, provide) => provide(await model.listen()),
});

async function expectSound(page: Page, picture: string): Promise<void> {
  if (process.env.SCREENSHOT_DIR) await page.screenshot({ path: `${process.env.SCREENSHOT_DIR}/${picture}.png` });
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
}

const addToHelio = (cluster: Cluster, keys: string) =>
  cluster.apply(cluster.document.replace('    scripts:\n', `${keys}$&`));

const consentArrived = (cluster: Cluster) =>
  until('quality has the consent', async () => {
    return (await cluster.get('/v1/companies/{company_id}/drafts', { company_id: HELIO })).tokenCountMax !== '0';
  });

test('after the consent, a summary reaches the note only when the agent confirms it @short', async ({
  cluster,
  model,
  signIn,
}) => {
  await cluster.apply(cluster.document.replace('channel: chat, offer_timeout: 60s', '$&, wrap_up: 10m'));
  await addInbox(cluster);
  const admin = await signIn('administrator', `/setup/clients?id=${HELIO}`, { viewport: LAPTOP });
  const section = admin.locator('summary', { hasText: 'Drafts by a language model' });
  await section.click();
  await admin.getByLabel('The client consents').check();
  const server = admin.getByLabel('Server', { exact: true });
  await expect(server).toHaveValue('127.0.0.1');
  await server.fill('llm.example.com');
  await expect(admin.getByText('The operator’s server is 127.0.0.1.')).toBeVisible();
  await server.fill('127.0.0.1');
  await applyChanges(admin, 4);
  await consentArrived(cluster);

  await startShift(cluster);
  const desk = await signIn('agent', undefined, { viewport: LAPTOP });
  await write(cluster, 'Tomasz Nowak', 'My router is down.');
  await button(desk, 'Accept').click();
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');
  model.broken = true;
  await button(desk, 'Draft a summary').click();
  await expect(desk.getByText('No draft: the model’s answer was unusable.')).toBeVisible();
  model.broken = false;
  await button(desk, 'Try again').click();
  const card = desk.getByRole('group', { name: 'Summary and result' });
  await expect(card.getByRole('textbox')).toHaveValue(/router is down/);
  await button(card, 'Write my own').click();
  const note = desk.getByRole('textbox', { name: 'Note', exact: true });
  await expect(note).toBeFocused();
  await expect(note).toHaveValue('');
  await note.fill('Second time this week.');

  await write(cluster, 'Tomasz Nowak', 'It works again.');
  await button(desk, 'Draft again').click();
  const summary = `The customer wrote: It works again. ${MARKUP}`;
  await expect(card.getByRole('textbox')).toHaveValue(summary);
  await card.getByRole('textbox').fill(`${summary} Restarted.`);
  await expect(desk.getByRole('log')).toContainText('It works again.');
  await button(desk, 'End chat').click();
  await button(desk, 'Finish wrap-up').waitFor();
  await expect(desk.getByRole('radio', { name: 'Problem solved' })).not.toBeChecked();
  await expectSound(desk, 'desk');
  await button(card, 'Confirm').click();
  await desk.reload();
  await expect(desk.getByRole('radio', { name: 'Problem solved' })).toBeChecked();
  await expect(card).toBeHidden();
  await button(desk, 'Finish wrap-up').click();
  const stored = async () => {
    const { contact } = await cluster.get(CONTACT, { company_id: HELIO, contact_id });
    return [contact?.wrapUpCode, contact?.notes.map((it) => it.text)];
  };
  await expect.poll(stored).toEqual(['solved', [`Second time this week.\n${summary} Restarted.`]]);

  await admin.goto(`/${HELIO}/calls/${contact_id}`);
  const shown = admin.getByRole('region', { name: 'Summary' });
  await expect(shown).toContainText(`Unchecked: it may be wrong.${summary}Suggested result: Problem solved`);
  await expectSound(admin, 'contact');
  await admin.goto(`/setup/clients?id=${HELIO}`);
  await section.click();
  await expect(admin.getByText('Tokens this month: 300 of 5,000,000. Summaries: 2.')).toBeVisible();
  await admin.getByText('1 failed: the model’s answer was unusable.').scrollIntoViewIfNeeded();
  await expectSound(admin, 'set-up');
});

/** Vera answers a new chat, and completes it. */
async function serveChat(cluster: Cluster, customer: string, text: string) {
  await write(cluster, customer, 'My router is down.');
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'RESERVED');
  await until('Vera takes the chat', () =>
    cluster.post('/v1/contacts/{contact_id}:take', { contact_id, agentId: VERA.id }),
  );
  const reply = { agent_id: VERA.id, contact_id, commandId: contact_id, lastSeenNumber: '1', text };
  await until('Vera replies', () => cluster.post('/v1/agents/{agent_id}/contacts/{contact_id}:reply', reply));
  await cluster.post('/v1/contacts/{contact_id}:complete', { contact_id, agentId: VERA.id });
  return contact_id;
}

test('the wrap-up of a call requests the summary by itself, and works without quality', async ({
  cluster,
  phones,
  signIn,
}) => {
  await addToHelio(cluster, `${CONSENT}    speech: { transcribe: true }\n`);
  await consentArrived(cluster);
  await phones.seat(VERA);
  const desk = await signIn('agent', undefined, { viewport: LAPTOP, language: 'ru' });
  const caller = await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await caller.speak(2000);
  await caller.hangUp();
  await expect(desk.getByRole('textbox', { name: 'Резюме' })).toHaveValue(/Welcome to Helio/);
  await expectSound(desk, 'desk-ru');

  await desk.route('**/summary', (route) => route.fulfill({ status: 503, json: { reason: 'UNAVAILABLE' } }));
  await Promise.all([desk.waitForResponse('**/summary'), desk.reload()]);
  const result = desk.getByRole('region', { name: 'Результат и комментарий' });
  await result.getByRole('textbox', { name: 'Комментарий' }).fill('Вручную');
  await expect(result).toContainText('Сохранено');
  await expect(result).not.toContainText(/резюме|модел/i);
});

test('blind evaluations open the gate, and an offered answer counts once it is confirmed', async ({
  cluster,
  signIn,
}) => {
  await addInbox(cluster);
  await addToHelio(cluster, CONSENT + FORM);
  await startShift(cluster);
  let count = 0;
  const draftedEvaluation = async (greeted: boolean) => {
    const text = greeted ? `${GREETING}, I will restart it.` : 'Please restart it.';
    const contact = { company_id: HELIO, contact_id: await serveChat(cluster, `c${count++}`, text) };
    const { evaluation } = await until('quality has the chat', () => cluster.post(`${CONTACT}/assignments`, contact));
    const ids = { ...contact, evaluation_id: evaluation!.evaluationId };
    const { answers } = await until('the model has answered', async () => {
      const draft = await cluster.get(`${ASSIGNMENT}/draft`, ids);
      return draft.state === 'DRAFT_STATE_READY' && draft;
    });
    return { ids, offered: answers.length > 0 };
  };
  for (let index = 0; index < 50; index++) {
    const pointCount = index % 2;
    const { ids } = await draftedEvaluation(pointCount === 1);
    const assessment = { answers: ['greeted', 'named', 'solved'].map((key) => ({ key, pointCount })) };
    await cluster.post(`${ASSIGNMENT}:submit`, { ...ids, author: 'olga', assessment, released: true });
  }

  const page = await signIn('administrator', `/${HELIO}/forms`, { viewport: LAPTOP });
  const row = (key: string) => page.locator(`[data-part=${key}]`);
  await expect(row('greeted')).toContainText('100% of 50 · kappa 1 pre-filled');
  await button(page, 'Solved the problem').click();
  await expect(row('solved')).toContainText('50% of 50 · kappa 0 hidden: low agreement');
  await expect(row('solved')).toContainText('in 25 it answered “Yes” and the evaluator “No”');
  await expectSound(page, 'form-editor');
  await row('solved').getByLabel('Guidance').fill('The customer says so.');
  await expect(row('solved')).toContainText('no comparison yet');
  const russian = await signIn('administrator', `/${HELIO}/forms`, { viewport: LAPTOP, language: 'ru' });
  await russian.getByText('скрыт: низкое согласие').waitFor();
  await button(russian, 'Solved the problem').click();
  await expectSound(russian, 'form-ru');

  // One evaluation in ten stays blind.
  let next = await draftedEvaluation(true);
  while (!next.offered) next = await draftedEvaluation(true);
  const { ids } = next;
  await page.goto(`/${HELIO}/quality/${ids.contact_id}/${ids.evaluation_id}`);
  await expect(page.locator('.drafted-answer q')).toHaveText([/^Welcome to Helio/, /^Welcome to Helio/]);
  await expect(page.getByRole('radio', { checked: true })).toHaveCount(0);
  await button(page, 'Message 2').first().click();
  await expect(page.locator('.message[aria-current]')).toContainText(GREETING);
  const storedAnswers = async () => {
    await button(page, 'Save draft').click();
    await button(page, 'Draft saved').waitFor();
    const { evaluation } = await cluster.get(ASSIGNMENT, ids);
    return Object.fromEntries(evaluation!.assessment!.answers.map((it) => [it.key, it.pointCount]));
  };
  await page.getByRole('group', { name: 'Named the client' }).getByLabel('No').check();
  expect(await storedAnswers()).toEqual({ named: 0 });
  await expectSound(page, 'evaluation');
  await button(page, 'Confirm all unanswered (1)').click();
  expect(await storedAnswers()).toEqual({ greeted: 1, named: 0 });
  await button(page, 'Confirm: Named the client').click();
  expect(await storedAnswers()).toEqual({ greeted: 1, named: 1 });
});
