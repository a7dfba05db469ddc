// Quality leads and planners edit their settings without being administrators.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { button } from '../support/campaign';
import type { Cluster } from '../support/cluster';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { columnOf, openPage } from '../support/navigation';
import { HELIO, SUPPORT } from '../support/scene';

const EVA = { login: 'eva' };
const QUALITY = '/v1/companies/{company_id}/quality-settings';
const EXAM = '/v1/companies/{company_id}/exam-settings';
const PATH = { company_id: HELIO };
const REQUIRED_EXAM =
  'exam: { id: exm_helio, title: Tariffs, questions: [{ text: Which is free, right: [Roaming], wrong: [Data, SMS] }] }';

/** Adds an evaluator, a limited supervisor, a team, and keys of Helio and of the operator. */
function prepare(cluster: Cluster, ofHelio: string[] = [], ofOperator: string[] = []): Promise<void> {
  cluster.document = cluster.document
    .replace('name: Helio Mobile', ['name: Helio Mobile', ...ofHelio].join('\n    '))
    .replace('operator:', ['operator:', ...ofOperator].join('\n  '));
  return cluster.add({
    teams: ['{ id: tem_day, name: Day }'],
    people: [
      '{ login: eva, name: Eva, role: evaluator }',
      `{ login: sven, name: Sven, role: supervisor, companies: [${HELIO}] }`,
    ],
  });
}

const stored = async (answer: Promise<{ settings?: { inForceJson: string } }>) =>
  JSON.parse((await answer).settings?.inForceJson ?? '');
const row = (page: Page, name: string) => page.getByRole('group', { name, exact: true });

async function save(page: Page): Promise<void> {
  await button(page, 'Save').click();
  await expect(page.getByText(/^Saved\./)).toBeVisible();
}

test('an evaluator’s contact reasons survive a problem and a concurrent change @short', async ({ cluster, signIn }) => {
  await prepare(cluster);
  const page = await signIn(EVA, `/${HELIO}/reasons`);
  await expect(page.getByText('No topics yet')).toBeVisible();
  await page.getByText('Paste a list', { exact: true }).click();
  await page.getByLabel('One reason a line').fill('Billing / Refund, partial\nBilling\tInvoice');
  await button(page, 'Add to the topics').click();
  await button(page, 'Add a topic').click();
  const topic = row(page, 'Topics 2').getByLabel('Topic', { exact: true });
  await topic.fill('3G/4G');
  await button(page, 'Save').click();
  await expect(topic).toHaveAttribute('aria-invalid', 'true');

  await topic.fill('Network');
  await button(page, 'Move up: Topics 2').click();
  await expect(button(page, 'Move down: Topics 1')).toBeFocused();
  const json = JSON.stringify({ contact_reasons: [{ topic: 'Roaming' }] });
  await cluster.post(QUALITY, { ...PATH, change: { json } });
  await button(page, 'Save').click();
  await expect(page.getByText('The settings were changed meanwhile')).toBeVisible();
  await expect(page.getByRole('region', { name: 'Present values' })).toContainText('Roaming');
  await save(page);
  expect(await stored(cluster.get(QUALITY, PATH))).toEqual({
    contact_reasons: [{ topic: 'Network' }, { topic: 'Billing', reasons: ['Refund, partial', 'Invoice'] }],
  });
});

test('a limited supervisor edits phrases, and is offered nothing of the whole operator', async ({
  cluster,
  signIn,
}) => {
  await prepare(cluster);
  const page = await signIn({ login: 'sven' }, `/${HELIO}/calls/speech`);
  await page.getByRole('link', { name: 'Required and forbidden phrases' }).click();
  await button(page, 'Add a phrase').click();
  await page.getByLabel('Name', { exact: true }).fill('Promise');
  await page.getByLabel('Agents must not say it').check();
  await page.getByLabel('Wordings').fill('yes, I promise\nguaranteed');
  await page.getByLabel('Queues', { exact: true }).selectOption('Technical support');
  page.once('dialog', (it) => void it.dismiss());
  await columnOf(page).getByRole('link', { name: 'Contact reasons' }).click();
  await page.getByLabel('Comment').fill('After a complaint');
  await save(page);
  expect((await stored(cluster.get(QUALITY, PATH))).phrases).toEqual([
    { name: 'Promise', forbidden: true, texts: ['yes, I promise', 'guaranteed'], queues: [SUPPORT.id] },
  ]);
  await expect(columnOf(page).getByRole('link', { name: /^(Exam|Scorecards)$/ })).toHaveCount(0);
  for (const at of [`/${HELIO}/exam`, '/quality/scorecards', '/schedule/rules']) {
    await page.goto(at);
    await expect(page.locator('h1')).toHaveText('Nothing is here');
  }
});

test('an evaluator creates and removes a voluntary exam, and only edits a required one', async ({
  cluster,
  signIn,
}) => {
  await prepare(cluster);
  const page = await signIn(EVA, `/${HELIO}/exam`);
  await button(page, 'Create an exam').click();
  await button(page, 'Add a question').click();
  await page.getByLabel('Question 1', { exact: true }).fill('Which is free?');
  await page.getByLabel('Right options').fill('Calls, at night');
  await button(page, 'Save').click();
  await expect(row(page, 'Questions 1')).toContainText('a right and a wrong option');
  await page.getByLabel('Wrong options').fill('Data\nRoaming');
  await save(page);
  expect((await stored(cluster.get(EXAM, PATH))).exam).toMatchObject({
    voluntary: true,
    questions: [{ right: ['Calls, at night'], wrong: ['Data', 'Roaming'] }],
  });
  await button(page, 'Remove the exam').click();
  await save(page);
  expect(await stored(cluster.get(EXAM, PATH))).toEqual({});

  await cluster.apply(cluster.document.replace('name: Helio Mobile', `name: Helio Mobile\n    ${REQUIRED_EXAM}`));
  await page.reload();
  await page.getByLabel('Pass mark').fill('90');
  await expect(button(page, 'Remove the exam')).toBeHidden();
  await save(page);
  expect((await stored(cluster.get(EXAM, PATH))).exam).toMatchObject({ id: 'exm_helio', pass_mark: '90 %' });
});

test('a supervisor defines a scorecard', async ({ cluster, signIn }) => {
  await prepare(cluster);
  const page = await signIn('supervisor');
  await openPage(page, 'Quality', 'Scorecards');
  await button(page, 'Add a scorecard').click();
  await page.getByLabel('Title').fill('Sales');
  await page.getByLabel('Currency').selectOption('RUB');
  await page.getByLabel('Monthly bonus').fill('15,000.10');
  await page.getByLabel('Teams').selectOption('Day');
  await button(page, 'Add a part').click();
  const part = row(page, 'Parts of the KPI 2');
  await part.getByLabel('Metric').selectOption('Results');
  await part.getByLabel('Weight').fill('25');
  await expect(part).toContainText('33.3%');
  await part.getByLabel('wrap-up codes').selectOption('Plan sold');
  await part.getByLabel('Floor').fill('30');
  await button(page, 'Save').click();
  await expect(part.getByLabel('Target')).toHaveAttribute('aria-invalid', 'true');
  await part.getByLabel('Target').fill('60');
  await save(page);
  expect((await stored(cluster.get('/v1/scorecard-settings'))).scorecards).toMatchObject([
    {
      title: 'Sales',
      teams: ['tem_day'],
      bonus: '15000.10 RUB',
      parts: [
        { metric: 'quality' },
        { metric: 'results', weight: 25, floor: '30', target: '60', wrap_up_codes: ['sold'] },
      ],
    },
  ]);
});

test('a planner gets from an empty schedule to one with a staff group', async ({ cluster, signIn }) => {
  const page = await signIn('supervisor', '/schedule');
  await page.getByRole('link', { name: 'Add a staff group' }).click();

  for (const [at, name] of ['Voice', 'Other'].entries()) {
    await button(page, 'Add a staff group').click();
    const group = row(page, `Staff groups ${at + 1}`);
    await group.getByLabel('Name').fill(name);
    await group.getByLabel('Queues').selectOption('Technical support');
  }
  await button(page, 'Add work rules').click();
  await button(page, 'Add a shift template').click();
  const template = row(page, 'Shift templates 1');
  await template.getByLabel('Starts', { exact: true }).fill('7:00 – 13:00');
  await template.getByLabel('Breaks', { exact: true }).fill('15, 30');
  await template.getByLabel('Staff groups').selectOption('Voice');
  await page.getByLabel('Reasons that count as training').selectOption('training');
  await button(page, 'Save').click();
  await expect(row(page, 'Staff groups 2')).toContainText('Technical support is in staff group Voice already');
  await button(page, 'Remove: Staff groups 2').click();
  await save(page);
  await expect(page.getByRole('heading', { name: 'Rules 1: German law' })).toBeVisible();
  const { staff_groups: groups, rosters } = await stored(cluster.get('/v1/planning-settings'));
  expect(rosters).toMatchObject({
    work_rules: [{ day_max: '10h' }],
    shift_templates: [{ starts: '07:00-13:00', breaks: ['15m', '30m'], staff_groups: [groups[0].id] }],
    adherence: { training_reasons: ['training'] },
  });
});

test('a change waits for the client, and its author goes on after a rejection', async ({ cluster, signIn }) => {
  await prepare(cluster, ['approvals: [forms]', REQUIRED_EXAM]);
  const page = await signIn(EVA, `/${HELIO}/exam`);
  await page.getByLabel('Question 1', { exact: true }).fill('Which costs nothing?');
  await save(page);
  const mark = page.getByLabel('Pass mark');
  await mark.fill('50');
  await button(page, 'Send for approval').click();
  await expect(page.getByRole('note')).toContainText('waits for the client’s approval');
  const manager = await signIn('manager', `/${HELIO}/agreement/approvals`);
  await expect(manager.getByRole('main')).toContainText(/\bEva\b/);
  await button(manager, /^Reject/).click();
  await submit(manager, 'Reject', { Reason: 'Too easy' });
  await page.reload();
  await expect(page.getByRole('note')).toContainText('Too easy');
  for (const name of ['Eva', 'Ines']) await expect(page.getByRole('note')).toContainText(name);
  await button(page, 'Continue with the rejected version').click();
  await expect(mark).toHaveValue('50');
  await mark.fill('70');
  await button(page, 'Send for approval').click();
  await button(page, 'Return to the version in force').click();
  await save(page);
  await expect(page.getByRole('note')).toBeHidden();
});

test('the pages fit a laptop in Russian, and show no id', async ({ cluster, signIn }, info) => {
  await prepare(
    cluster,
    [
      REQUIRED_EXAM,
      'contact_reasons: [{ topic: Оплата, reasons: [Возврат, Счёт, Тариф] }, { topic: Роуминг }]',
      `speech: { phrases: [{ name: Приветствие, texts: [добрый день], queues: [${SUPPORT.id}] }] }`,
    ],
    [
      `staff_groups: [{ id: stg_voice, name: Голос, queues: [${SUPPORT.id}], teams: [tem_day] }]`,
      `rosters: { work_rules: [{ id: wrk_a, preset: germany }], shift_templates: [{ starts: '08:00', length: 8h, staff_groups: [stg_voice] }] }`,
      'scorecards: [{ id: scd_a, title: Продажи, teams: [tem_day], bonus: 300 EUR, parts: [{ metric: quality, floor: 70 %, target: 90 % }, { metric: results, floor: 5, target: 20, wrap_up_codes: [sold] }] }]',
    ],
  );
  const page = await signIn('administrator', '/nowhere', { language: 'ru', viewport: LAPTOP });
  await page.locator('h1').waitFor();
  const ofClient = ['reasons', 'phrases', 'exam'].map((it) => `/${HELIO}/${it}`);
  for (const at of [...ofClient, '/quality/scorecards', '/schedule/rules']) {
    await page.goto(at);
    await page.locator('.listed input').first().fill('Новое название');
    await expect(page.locator('main')).not.toContainText(/\b[a-z]{3}_[a-z0-9]|undefined|NaN/);
    expect(await layoutFaults(page), at).toEqual([]);
    await page.screenshot({ path: info.outputPath(`${at.split('/').at(-1)}.png`), fullPage: true });
    await expectAccessible(page);
    await button(page, 'Отменить изменения').click();
  }
});

test('Set-up has the same fields, and links to these pages', async ({ cluster, signIn }) => {
  await prepare(cluster, [REQUIRED_EXAM]);
  const page = await signIn('administrator', `/setup/clients?id=${HELIO}`);
  await page.locator('summary', { hasText: /exam/i }).click();
  await expect(page.getByLabel('Voluntary')).not.toBeChecked();
  await expect(page.getByLabel('Wrong options')).toHaveValue('Data\nSMS');
  await page.getByRole('link', { name: 'Contact reasons' }).click();
  await expect(page).toHaveURL(`/${HELIO}/reasons`);
  await page.goto('/setup/settings');
  await page.getByText('Rosters', { exact: true }).click();
  await button(page, 'Add work rules').click();
  await expect(page.getByRole('heading', { name: 'Rules 1: German law' })).toBeVisible();
  await page.getByRole('link', { name: 'Planning rules' }).click();
  await expect(page.locator('h1')).toHaveText('Planning rules');
});
