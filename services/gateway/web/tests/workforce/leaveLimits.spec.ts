// Leave types, balances and quotas, from the planning rules to the leave calendar.
import { parseDate, startOfMonth, startOfWeek } from '@internationalized/date';
import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit, typeDay } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { MIRA, today, VERA } from '../support/scene';
import { addStaffGroup } from './rosters';

const LIMITS = `{ leave_types: [{ id: lvt_annual, name: Отпуск, days: 3 }], leave_quotas: [{ agents_max: 1 }] }`;

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name, exact: true });
const dayCell = (page: Page, date: string) =>
  page.getByRole('cell').filter({ has: page.locator(`time[datetime='${date}']`) });
const balance = (page: Page, name: string) => page.getByRole('row', { name: new RegExp(`^${name}`) }).getByRole('cell');

/** The dates of a week that lies ahead and within one month, by their number from Monday on. */
function weekInMonth(): (day: number) => string {
  const monday = startOfWeek(startOfMonth(parseDate(today())).add({ months: 1, days: 14 }), 'en-GB');
  return (days) => monday.add({ days }).toString();
}

test('leave keeps to the balance, and a planner overrules the quota @short', async ({ cluster, signIn }, info) => {
  await addStaffGroup(cluster, '{}');
  const date = weekInMonth();
  const year = date(0).slice(0, 4);
  const leaveTypes = async () => (await cluster.get('/v1/agents/{agent_id}/leave', { agent_id: VERA.id })).leaveTypes;
  const page = await signIn('supervisor', '/schedule/rules');

  await test.step('two types and a quota', async () => {
    const row = (name: string) => page.getByRole('group', { name, exact: true });
    await button(page, 'Add a leave type').click();
    await row('Leave types 1').getByLabel('Name').fill('Annual leave');
    await row('Leave types 1').getByLabel('Days a year').fill('3');
    await button(page, 'Add a leave type').click();
    await row('Leave types 2').getByLabel('Name').fill('Parental leave');
    await row('Leave types 2').getByLabel('Only planners record it').check();
    await button(page, 'Add a leave quota').click();
    await row('Leave quotas 1').getByLabel('Weekdays').selectOption('Tuesday');
    await page.screenshot({ path: info.outputPath('rules.png'), fullPage: true });
    await button(page, 'Save').click();
    await expect.poll(leaveTypes).toHaveLength(2);
  });
  const absence = { agent_id: MIRA.id, firstDate: date(1), lastDate: date(1) };
  await cluster.post('/v1/agents/{agent_id}/absences', {
    ...absence,
    leaveTypeId: (await leaveTypes())[0]!.leaveTypeId,
  });

  const own = await signIn('agent', '/my-shifts');
  const form = own.getByRole('dialog');
  await test.step('four days are more than Vera has', async () => {
    await button(own, 'Request leave').click();
    await expect(form.getByLabel('Leave type').getByRole('option')).toHaveText(['Annual leave']);
    await typeDay(own, 'First day', date(0));
    await typeDay(own, 'Last day', date(3));
    await expect(form.getByRole('listitem')).toHaveText(`Annual leave, ${year}: 3 of 3 days left`);
    await button(form, 'Request leave').click();
    await expect(form.getByRole('alert')).toContainText('4 needed, 3 left');
    await own.screenshot({ path: info.outputPath('refusal.png') });
    await expectAccessible(own, { width: 390 });
    await button(form, 'Cancel').click();
    await expect(form).toBeHidden();
  });

  await test.step('two days wait for a planner, although one is full', async () => {
    await button(own, 'Request leave').click();
    await typeDay(own, 'First day', date(0));
    await typeDay(own, 'Last day', date(1));
    await expect(form).toContainText(new RegExp(`used up on ${parseDate(date(1)).day} \\w+ ${year}\\. `));
    await submit(own, 'Request leave');
    await expect(own.getByRole('listitem').filter({ hasText: 'Withdraw' })).toContainText(/^Annual leave .*\(2 days\)/);
  });

  await test.step('the planner approves them', async () => {
    await page.goto(`/schedule?week=${date(0)}`);
    await page.getByRole('link', { name: 'Leave calendar' }).click();
    await expect(dayCell(page, date(1))).toContainText('1 of 1 full +1 requested');
    await expect(page.getByRole('complementary')).toContainText('Would break a rule: leave quota.');
    await page.screenshot({ path: info.outputPath('calendar.png'), fullPage: true });
    await button(page, 'Approve anyway').click();
    await expect(dayCell(page, date(1))).toContainText('2 of 1 over quota');
    await expect(dayCell(page, date(0))).toContainText('1 on leave');
    await expect(balance(page, 'Vera')).toHaveText(['Annual leave', '3', '0', '2', '0', '1', 'Set allowance']);
    await expectAccessible(page);
  });

  await test.step('an allowance of her own, and back', async () => {
    await button(page, /^Set allowance: Vera/).click();
    await page.getByLabel('Also in later years').check();
    await submit(page, 'Set allowance', { [`Days in ${year}`]: '4.5' });
    await expect(balance(page, 'Vera')).toHaveText([
      'Annual leave',
      '4.5 (own)',
      '0',
      '2',
      '0',
      '2.5',
      'Set allowance',
    ]);
    await button(page, /^Set allowance: Vera/).click();
    await page.getByLabel('Use the leave type’s allowance').check();
    await submit(page, 'Set allowance');
    await expect(balance(page, 'Vera').nth(1)).toHaveText('3');
  });

  await button(page, /^Cancel leave: Vera/).click();
  await submit(page, 'Cancel leave');
  await expect(dayCell(page, date(1))).toContainText('1 of 1 full');
  await expect(balance(page, 'Vera').nth(5)).toHaveText('3');
  await button(page, 'Next month').click();
  await expect(page.getByText('No leave is approved or requested in this month.')).toBeVisible();
});

test('a planner records leave beyond the balance, in Russian', async ({ cluster, signIn }, info) => {
  await addStaffGroup(cluster, LIMITS);
  const date = weekInMonth();
  const page = await signIn('supervisor', `/schedule?week=${date(0)}&view=edit`, { language: 'ru', viewport: LAPTOP });
  const dialog = page.getByRole('dialog');
  await button(page, 'Отметить отсутствие').click();
  await dialog.getByLabel('Оператор').selectOption('Vera Schneider');
  await expect(dialog.getByLabel('Вид отпуска')).toHaveValue('');
  await dialog.getByLabel('Вид отпуска').selectOption('Отпуск');
  await typeDay(page, 'Первый день', date(0));
  await typeDay(page, 'Последний день', date(3));
  await button(dialog, 'Отметить отсутствие').click();
  await dialog.getByLabel('Всё равно отметить').check();
  await expect(dialog.getByRole('alert').locator('[lang=en]')).toHaveCount(0);
  await page.screenshot({ path: info.outputPath('record.png') });
  await submit(page, 'Отметить отсутствие');

  const own = await signIn({ login: MIRA.login }, '/my-shifts', {
    language: 'ru',
    viewport: { width: 390, height: 844 },
  });
  await button(own, 'Запросить отпуск').click();
  await own.getByLabel('Часть дня').check();
  await typeDay(own, 'День', date(2));
  await expect(own.getByRole('dialog')).toContainText('Квота отпусков исчерпана');
  await own.screenshot({ path: info.outputPath('request.png') });
  await submit(own, 'Запросить отпуск', { С: '09:00', До: '13:00' });
  await expect(own.getByRole('listitem').filter({ hasText: 'Отозвать' })).toContainText(/09:00–13:00 \(0,\d+ дня\)/);

  await page.getByRole('link', { name: 'Календарь отпусков' }).click();
  await expect(balance(page, 'Vera').nth(5)).toHaveText('-1');
  await expect(button(page, 'Всё равно одобрить')).toBeVisible();
  await expect(page.locator('.schedule [lang=en]')).toHaveCount(0);
  await page.screenshot({ path: info.outputPath('calendar.png'), fullPage: true });
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page, { width: 390, colorScheme: 'dark' });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.screenshot({ path: info.outputPath('phone.png'), fullPage: true });
});
