// A planner covers a week with overtime: by the solver, and by an extra shift.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, MIRA, VERA } from '../support/scene';
import { addStaffGroup, csv, historyLines, laterWeek, publishShifts } from './rosters';

const ROSTERS = `{
    shift_templates: [{ starts: '09:00', length: 8h }],
    work_rules: [{ id: wrk_helio, overtime_max: 8h, balance_period: year }] }`;
/** One agent is enough for these calls. */
const CALLS = '2,60';

const agent = (name: string, skill: string, hours: string) =>
  `{ id: agt_${name.toLowerCase()}, name: ${name}, sip_user: ${name}, sip_password: portal-test, skills: [${skill}], weekly_hours: ${hours} }`;

function setWeeklyHours(cluster: Cluster, vera: string, mira: string): void {
  cluster.document = cluster.document
    .replace('name: Vera Schneider', `$&\n    weekly_hours: ${vera}`)
    .replace('name: Mira Lindt', `$&, weekly_hours: ${mira}`);
}

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

test('a spreadsheet of intervals becomes a published week with overtime @short', async ({ cluster, signIn }, info) => {
  // Each skill needs seven shifts, and the contracts have six.
  setWeeklyHours(cluster, '32h', '24h');
  await addStaffGroup(cluster, ROSTERS, [agent('Anna', 'skl_portal-h1', '16h'), agent('Nina', 'skl_portal-h2', '24h')]);
  const monday = laterWeek()(0);
  const page = await signIn('administrator', `/schedule/forecast?client=${HELIO}&week=${monday}`);
  const dialog = page.getByRole('dialog');
  const verdict = page.getByRole('heading', { level: 1 });
  const skills = page.getByRole('group', { name: 'Skill' }).getByRole('button');
  const total = 'Overtime this week: 16 h for 2 agents.';

  await test.step('the import', async () => {
    await button(page, 'Import history from another system').click();
    const buffer = Buffer.from(historyLines(CALLS, CALLS).join('\n'));
    await dialog.locator('[type=file]').setInputFiles({ name: 'history.csv', mimeType: 'text/csv', buffer });
    await dialog.getByRole('button', { name: 'Import', exact: true }).click();
    await expect(dialog).toContainText('Imported 1,792 contacts from history.csv.');
    await submit(page, 'Close');
    await expect(verdict).toHaveText('448 contacts are forecast for this week');
  });

  await test.step('without overtime each skill lacks a day', async () => {
    await page.goto(`/schedule?week=${monday}&view=edit`);
    await button(page, 'Draft with the solver').click();
    await expect(dialog.getByLabel('Allow overtime')).not.toBeChecked();
    await submit(page, 'Draft with the solver');
    await expect(page.getByRole('heading', { name: '12 shifts this week' })).toBeVisible();
    await expect(skills).toHaveText([/^All skills/, /8 h without an agent$/, /8 h without an agent$/]);
    await expect(page.getByText('It can be covered, but only with overtime. Offer an extra shift')).toBeVisible();
    await expect(page.getByText('Overtime this week')).toBeHidden();
  });

  await test.step('overtime covers both', async () => {
    await button(page, 'Draft with the solver').click();
    await dialog.getByLabel('Allow overtime').check();
    await submit(page, 'Draft with the solver');
    await expect(verdict).toHaveText('The rest of the week is covered');
    await expect(page.getByText(total)).toBeVisible();
    await expect(page.getByRole('columnheader', { name: /^(Overtime|Balance)$/ })).toHaveCount(2);
    await expect(page.getByRole('cell', { name: '8 h', exact: true })).toHaveCount(2);
    await expectAccessible(page);
  });

  await test.step('publication', async () => {
    await button(page, 'Publish').click();
    await expect(dialog).toContainText(total);
    await submit(page, 'Publish');
    await expect(page.getByText(/^Published /)).toBeVisible();
    await page.screenshot({ path: info.outputPath('week.png'), fullPage: true });
    await page.getByRole('link', { name: 'Show published' }).click();
    await expect(page.getByRole('heading', { name: /^Shifts on Mon/ })).toBeVisible();
    await expect(page.getByText(total)).toBeVisible();
    await expect(skills).toHaveText(['All skills Covered', 'Helio refunds Covered', 'Helio support Covered']);
  });
});

test('an agent accepts an extra shift that is partly overtime', async ({ cluster, signIn }) => {
  // Support lacks Sunday, and Vera has 2 h of her contract left.
  setWeeklyHours(cluster, '50h', '56h');
  await addStaffGroup(cluster, ROSTERS);
  await cluster.post('/v1/companies/{company_id}/forecast/imports', {
    company_id: HELIO,
    file: { content: csv(historyLines(CALLS, CALLS)), fileName: 'history.csv', kind: 'INTERVAL_IMPORT_KIND_HISTORY' },
    author: 'portal test',
  });
  const date = laterWeek();
  const shifts = (id: string, length: number) => Array.from({ length }, (_, day) => `${id},${date(day)},09:00,17:00`);
  await publishShifts(cluster, date(0), [...shifts(VERA.id, 6), ...shifts(MIRA.id, 7)]);

  const page = await signIn('supervisor', `/schedule?week=${date(0)}`);
  await expect(page.getByText('It can be covered, but only with overtime.')).toBeVisible();
  const offer = page.locator('section', { has: page.getByRole('heading', { name: /^Cover Sun/ }) });
  await expect(offer.getByRole('listitem')).toHaveText([
    /Vera Schneider\s*48 of 50 h\s*Adds 6 h of overtime\. Balance without it: −2 h\./,
  ]);
  await button(page, 'Offer 1 extra shift').click();
  await expect(page.getByText('Adds 6 h of overtime. Waits for Vera Schneider.')).toBeVisible();
  await expectAccessible(page);

  const own = await signIn('agent', '/my-shifts');
  const cells = own.getByRole('table', { name: 'Hours by week' }).getByRole('cell');
  await expect(cells).toHaveText(['48 of 50 h', '−2 h']);
  await expect(own.getByText('6 h of it is overtime.')).toBeVisible();
  await button(own, 'Accept').click();
  await expect(cells).toHaveText(['56 of 50 h', '6 h', '+6 h']);
  await expectAccessible(own);

  const russian = await signIn('supervisor', `/schedule?week=${date(0)}&view=edit`, {
    language: 'ru',
    viewport: LAPTOP,
  });
  await expect(russian.getByText('Сверхурочные за неделю: 6 ч у 1 оператора.')).toBeVisible();
  await expect(russian.getByRole('row', { name: /^Vera/ })).toContainText(/56 из 50 ч\s*6 ч\s*\+6 ч/);
  expect(await layoutFaults(russian)).toEqual([]);
  const hiddenWidth = await russian.locator('.week-grid').evaluate((it) => it.scrollWidth - it.clientWidth);
  expect(hiddenWidth, 'pixels of the hours that are scrolled out of view').toBe(0);
});

test('work rules keep a limit of zero apart from no limit', async ({ cluster, signIn }) => {
  await addStaffGroup(cluster, '{ work_rules: [{ id: wrk_helio, day_max: 10h }] }');
  const page = await signIn('supervisor', '/schedule/rules');
  const limits = [page.getByLabel('Most overtime in a week'), page.getByLabel('Highest balance')];
  const saved = async () => {
    await button(page, 'Save').click();
    await expect(page.getByText(/^Saved\./)).toBeVisible();
    await page.reload();
    const { settings } = await cluster.get('/v1/planning-settings');
    return JSON.parse(settings?.inForceJson ?? '').rosters.work_rules;
  };
  const rules = { id: 'wrk_helio', day_max: '10h', balance_period: 'half_year' };

  for (const it of limits) await it.fill('0');
  await button(page, 'Save').click();
  await expect(page.getByLabel('Highest balance')).toHaveAccessibleDescription(/a limit of the balance needs/i);
  await page.getByLabel('Balance period').selectOption('Half-year');
  expect(await saved()).toEqual([{ ...rules, overtime_max: '0s', balance_max: '0s' }]);
  for (const it of limits) await expect(it).toHaveValue('0');
  await expectAccessible(page);

  for (const it of limits) await it.clear();
  expect(await saved()).toEqual([rules]);
  for (const it of limits) await expect(it).toHaveValue('');
});
