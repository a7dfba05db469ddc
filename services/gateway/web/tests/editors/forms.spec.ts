// Evaluation forms are built, approved and used without the operator's document.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults, LONG_NAME } from '../support/layout';
import { HELIO, REFUNDS, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';

const PAGE = `/${HELIO}/forms`;
const EVA = { login: 'eva' };
const FORMS = `
    evaluation_forms:
      - id: frm_voice
        title: Voice
        groups:
          - title: Opening
            questions:
              - { key: greeted, text: Greeted }
              - key: price
                text: Quoted the price
                answer: choice
                guidance: One total for all lines.
                choices: [{ text: In full, points: 3 }, { text: In part, points: 1 }, { text: Not at all }]
      - { id: frm_refunds, title: Refunds, queues: [${REFUNDS.id}], groups: [{ title: All, questions: [{ key: a, text: Apologised }] }] }`;

/** Adds an evaluator, and keys to the client. */
const prepare = (cluster: Cluster, keys = '') =>
  cluster.apply(
    cluster.document
      .replace('name: Helio Mobile', `name: Helio Mobile${keys}`)
      .replace('people:\n', 'people:\n  - { login: eva, name: Eva, role: evaluator }\n'),
  );

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });

async function reword(page: Page, from: string, to: string): Promise<void> {
  await button(page, from).click();
  await field(page, 'Question').fill(to);
}

async function publish(page: Page): Promise<void> {
  await button(page, 'Publish').click();
  await expect(page.getByText('Published', { exact: true })).toBeVisible();
}

test('an evaluator builds a form with a choice, tries it and publishes it @short', async ({ cluster, signIn }) => {
  await prepare(cluster);
  const page = await signIn(EVA, PAGE);
  await page.getByRole('button', { name: /^Blank form/ }).click();
  await page.getByText(/^Scores all queues/).click();
  await field(page, 'Title').fill('Support calls');
  await field(page, 'Pass mark').fill('60');
  await page.getByLabel('Queues', { exact: true }).selectOption(SUPPORT.id);
  await reword(page, 'Untitled', 'Greeted');
  await button(page, 'Add a question').click();
  await page.keyboard.type('Quoted the price');
  await page.getByLabel('Answer', { exact: true }).selectOption('Multiple choice');
  await field(page, 'Choice 1').fill('In part');
  await field(page, 'Choice 2').fill('Not at all');
  await field(page, 'Points: Choice 2').fill('1');
  await expect(field(page, 'Points: Choice 2')).toHaveAccessibleDescription('An earlier choice has the same points.');
  await field(page, 'Points: Choice 2').fill('0');
  await button(page, 'Add a choice').click();
  await page.keyboard.type('In full');

  await page.reload();
  const preview = page.getByRole('complementary', { name: 'Preview' });
  await preview.getByLabel('Yes').check();
  await preview.getByLabel('In part').check();
  await expect(preview.getByRole('status')).toContainText('66.7%Pass (60% needed)');
  await expect(page.getByText('100% of the score')).toBeVisible();

  await expect(button(page, 'Review 1 change')).toBeVisible();
  await page.keyboard.press('Control+Enter');
  await expect(page.getByRole('dialog')).toContainText('In full');
  await submit(page, 'Publish', { 'Comment (optional)': 'The first form' });
  await expect(page.getByText('Published', { exact: true })).toBeVisible();
  expect(await cluster.run('get')).toMatch(/frm_portal-h-[a-z0-9]{8}[^]*Support calls[^]*In full/);
});

test('questions move by keys, and a form is copied and deleted', async ({ cluster, signIn }) => {
  await prepare(cluster, FORMS);
  const page = await signIn('administrator', PAGE);
  await button(page, 'Quoted the price').click();
  await page.getByLabel('Asked').selectOption('After a yes to: Greeted');
  await field(page, 'Question').press('Alt+ArrowUp');
  await expect(page.getByLabel('Asked')).toHaveAccessibleDescription(/must be an earlier yes\/no question/);
  await button(page, 'Add a section').click();
  await page.keyboard.type('Closing');
  await field(page, 'Question').press('Alt+ArrowDown');
  await page.keyboard.press('Alt+ArrowDown');
  await expect(page.getByRole('group', { name: 'Closing' }).getByLabel('Question', { exact: true })).toBeFocused();
  await button(page, 'Remove: Untitled').click();
  await page.keyboard.press('n');
  await page.keyboard.type('Said goodbye');
  await button(page, 'Remove: Closing').click();
  await button(page, 'Undo the removal').click();
  await expect(field(page, 'Question')).toHaveValue('Said goodbye');
  await publish(page);
  expect(await cluster.run('get')).toMatch(/Closing[^]*key: price[^]*if_yes: greeted[^]*Said goodbye/);

  await button(page, 'Duplicate').click();
  await expect(page.locator('h1')).toContainText('Copy of Voice');
  await button(page, 'Publish').click();
  const queues = page.getByLabel('Queues', { exact: true });
  await expect(queues).toHaveAccessibleDescription(/^Choose queues/);
  await queues.selectOption(REFUNDS.id);
  await button(page, 'Publish').click();
  await expect(queues).toHaveAccessibleDescription('Another form already scores Refunds.');
  await button(page, 'Remove: Refunds').click();
  await queues.selectOption(SUPPORT.id);
  await publish(page);
  await button(page, 'Delete the form').click();
  await submit(page, 'Delete the form');
  expect(await cluster.run('get')).not.toContain('Copy of Voice');
});

test('a rejected change is taken up again, and counts once the client approves', async ({ cluster, signIn }) => {
  await prepare(cluster, `\n    approvals: [forms]${FORMS}`);
  const page = await signIn(EVA, PAGE);
  await reword(page, 'Greeted', 'Greeted loudly');
  await expect(button(page, 'Review 1 change')).toBeVisible();
  await button(page, 'Send for approval').click();
  await expect(page.getByRole('link', { name: 'Voice awaits approval' })).toBeVisible();

  const client = await signIn('manager');
  await client.getByRole('link', { name: '1 change waits for approval' }).click();
  await client.getByRole('button', { name: /^Reject/ }).click();
  await submit(client, 'Reject', { Reason: 'Not loudly' });

  await page.reload();
  await expect(page.getByRole('note')).toContainText('Not loudly');
  await page.getByRole('note').getByRole('button').click();
  await reword(page, 'Greeted loudly', 'Greeted warmly');
  await button(page, 'Send for approval').click();
  await expect(page.getByRole('link', { name: 'Voice awaits approval' })).toBeVisible();
  await client.reload();
  await client
    .getByRole('button', { name: /^Approve/ })
    .first()
    .click();
  await submit(client, 'Approve');
  await page.reload();
  await expect(button(page, 'Greeted warmly')).toBeVisible();
  await expect(page.getByRole('link', { name: 'Voice', exact: true })).toBeVisible();
});

test('edits of different forms both count, and those of one form are reported', async ({ cluster, signIn }) => {
  await prepare(cluster, FORMS);
  const [eva, olga] = [await signIn(EVA, PAGE), await signIn('supervisor', `${PAGE}?id=frm_refunds`)];
  await reword(eva, 'Greeted', 'Greeted by name');
  await reword(olga, 'Apologised', 'Apologised once');
  await publish(olga);
  await publish(eva);
  expect(await cluster.run('get')).toMatch(/Greeted by name[^]*Apologised once/);

  await eva.getByRole('link', { name: 'Refunds' }).click();
  await reword(eva, 'Apologised once', 'Apologised sincerely');
  await field(olga, 'Question').fill('Apologised twice');
  await publish(olga);
  await button(eva, 'Publish').click();
  await expect(eva.getByRole('region', { name: /was changed while/ })).toContainText('twice');
  expect(await cluster.run('get')).toContain('Apologised twice');
  await eva.getByRole('button', { name: /^Keep my draft/ }).click();
  await publish(eva);
  expect(await cluster.run('get')).toContain('Apologised sincerely');
});

test('a call is scored with a choice, which the agent reads by its text', async ({ cluster, phones, signIn }) => {
  await prepare(cluster, FORMS);
  await phones.seat(VERA);
  const caller = await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await caller.speak(600);
  await caller.hangUp();
  await until('the call is drawn', async () => {
    await cluster.post('/v1/companies/{company_id}/assignments:draw', { company_id: HELIO });
    return (await cluster.get('/v1/assignments')).evaluations.length > 0;
  });

  const eva = await signIn(EVA, '/quality');
  await eva
    .getByRole('row', { name: /Vera Schneider/ })
    .getByRole('link')
    .click();
  await eva.getByText('Guidance').click();
  await expect(eva.getByText('One total for all lines.')).toBeVisible();
  await eva.getByLabel('Yes').check();
  await eva.getByLabel('In part').check();
  await expect(eva.locator('.total')).toContainText('50.0%');
  await expectAccessible(eva);
  await button(eva, 'Submit and share with Vera Schneider').click();
  await expect(eva.getByText(/^Open to appeal until/)).toBeVisible();

  const vera = await signIn('agent', '/my-quality');
  await vera.locator('summary').filter({ hasText: 'Technical support' }).click();
  await expect(vera.getByLabel('In part')).toBeChecked();
});

test('both templates are valid, and long Russian texts fit a laptop', async ({ cluster, signIn }) => {
  await prepare(cluster);
  const page = await signIn(EVA, PAGE, { language: 'ru', viewport: LAPTOP });
  await expect(page.locator('h1')).toHaveText('Начните с шаблона');
  await expectAccessible(page);
  await page.getByRole('button', { name: /^Чаты/ }).click();
  await expect(page.getByText(/^60\s% оценки/)).toBeVisible();
  await page.getByRole('link', { name: 'Новая форма' }).click();
  await page.getByRole('button', { name: /^Звонки/ }).click();
  await button(page, 'Опубликовать').click();
  await expect(page.getByText('Опубликовано')).toBeVisible();

  const long = `${LONG_NAME} `.repeat(4).trim();
  await page.getByText(/^Для всех очередей/).click();
  await button(page, 'Решил вопрос').click();
  for (const name of ['Название', 'Название раздела', 'Вопрос', 'Вариант 1'])
    await field(page, name).first().fill(long);
  await expect(page.getByRole('complementary').getByRole('radio', { name: long })).toBeVisible();
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page, { colorScheme: 'dark' });
  await button(page, 'Проверить 3 изменения').click();
  await expectAccessible(page, { width: 390 });
});
