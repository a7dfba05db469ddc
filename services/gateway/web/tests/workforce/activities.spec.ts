// Split shifts, part-day leave, meetings and coaching.
import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit, typeDay } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { MIRA, VERA } from '../support/scene';
import { addStaffGroup, laterWeek, publishShifts } from './rosters';

const PLAN = 'Plan a meeting or coaching';

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name, exact: true });
const wednesday = (page: Page, name: string) =>
  page.getByRole('cell').filter({ has: button(page, new RegExp(`^${name} \\w+, Wed`)) });

test('a split shift, a meeting and part-day leave reach the agent @short', async ({ cluster, signIn }, info) => {
  await addStaffGroup(cluster, '{}');
  const date = laterWeek();
  await publishShifts(cluster, date(0), [`${MIRA.id},${date(1)},22:00,06:00`]);
  const page = await signIn('supervisor', `/schedule?week=${date(0)}&day=2&view=edit`);
  const dialog = page.getByRole('dialog');

  await test.step('the shift', async () => {
    await button(page, /^Vera Schneider, Wed/).click();
    await dialog.getByLabel(/^Start/).fill('08:00');
    await page.screenshot({ path: info.outputPath('editor.png') });
    await submit(page, 'Save to draft', {
      End: '20:00',
      'Gap of a split shift': '12:00-16:00',
      Coaching: '16:00-16:30',
    });
    await expect(wednesday(page, 'Vera').getByRole('button')).toHaveText('08:00–12:00, 16:00–20:00');
  });

  await test.step('a meeting that Mira cannot attend', async () => {
    await button(page, PLAN).click();
    await button(dialog, 'Add all 2').click();
    await dialog.getByRole('combobox', { name: 'Day' }).selectOption('2');
    await page.screenshot({ path: info.outputPath('plan.png') });
    await expectAccessible(page, { width: 390 });
    await submit(page, 'Add to draft', { 'Length in minutes': '60', 'Earliest start': '11:00', 'Latest end': '15:00' });
    await expect(page.getByText(/^Meeting, Wed.* 11:00–12:00: Vera Schneider$/)).toBeVisible();
    await expect(page.getByText(/^Not placed.*: Mira Lindt\.$/)).toBeVisible();
    await expect(wednesday(page, 'Vera')).toContainText('Meeting 11:00–12:00');
    await page.screenshot({ path: info.outputPath('planned.png'), fullPage: true });
    await button(page, 'Publish').click();
    await submit(page, 'Publish');
  });

  await test.step('two hours of leave are no day off', async () => {
    await button(page, 'Record absence').click();
    await dialog.getByLabel('Agent').selectOption('Vera Schneider');
    await expect(dialog.getByLabel('Leave type')).toBeHidden();
    await dialog.getByLabel('Part of a day').check();
    await typeDay(page, 'Day', date(2));
    await submit(page, 'Record absence', { From: '18:00', Until: '20:00' });
    await expect(wednesday(page, 'Vera')).toContainText('Leave 18:00–20:00');
  });

  const activities = 'Meeting 11:00–12:00, Coaching 16:00–16:30, Leave 18:00–20:00';
  await test.step('the day has two bars', async () => {
    await page.getByRole('link', { name: 'Show published' }).click();
    const bar = page.getByRole('img', { name: `08:00–12:00, 16:00–20:00, ${activities}` });
    await expect(bar.locator('.fill-kept-soft')).toHaveCount(2);
    await expect(page.getByText('On leave this day')).toBeHidden();
    await page.screenshot({ path: info.outputPath('day.png'), fullPage: true });
    await expectAccessible(page, { colorScheme: 'dark' });
  });

  const own = await signIn('agent', '/my-shifts');
  await expect(own.getByRole('heading', { level: 1 })).toContainText('08:00–12:00, 16:00–20:00');
  await expect(own.getByText(activities)).toBeVisible();
  await own.screenshot({ path: info.outputPath('own.png'), fullPage: true });

  await test.step('it fits a laptop in Russian', async () => {
    for (const view of ['', 'edit']) {
      const russian = await signIn('supervisor', `${page.url()}&view=${view}`, { language: 'ru', viewport: LAPTOP });
      await expect(russian.getByText('08:00–12:00, 16:00–20:00')).toBeVisible();
      await russian.screenshot({ path: info.outputPath(`russian${view}.png`), fullPage: true });
      expect(await layoutFaults(russian)).toEqual([]);
    }
  });
});

test('coaching gives each agent a time of its own, which the shift editor removes', async ({ cluster, signIn }) => {
  await addStaffGroup(cluster, '{}');
  const date = laterWeek();
  await publishShifts(
    cluster,
    date(0),
    [VERA, MIRA].map((it) => `${it.id},${date(2)},09:00,10:00`),
  );
  const page = await signIn('supervisor', `/schedule?week=${date(0)}&view=edit`);
  await button(page, PLAN).click();
  await page.getByRole('combobox', { name: 'Activity' }).selectOption('Coaching');
  await expect(page.getByLabel('One agent at a time')).toBeChecked();
  await button(page, 'Add all 2').click();
  await submit(page, 'Add to draft');
  await expect(page.getByText(/^Coaching, Wed/)).toHaveText([/09:00–09:30:$/, /09:30–10:00:$/]);

  await button(page, /^Vera Schneider, Wed/).click();
  await submit(page, 'Save to draft', { Coaching: '' });
  await expect(wednesday(page, 'Vera')).toHaveText('09:00–10:00');
  await expect(wednesday(page, 'Mira')).toContainText('Coaching');
});

test('no more agents can be chosen than one request takes', async ({ cluster, signIn }) => {
  const agents = Array.from(
    { length: 200 },
    (_, nth) =>
      `{ id: agt_x${nth}, name: Zoe ${nth}, sip_user: x${nth}, sip_password: portal-test, skills: [skl_portal-h1] }`,
  );
  await addStaffGroup(cluster, '{}', agents);
  const page = await signIn('supervisor', `/schedule?week=${laterWeek()(0)}&view=edit`);
  await button(page, 'Mira Lindt').click();
  await page.getByLabel('Monday', { exact: true }).selectOption('Day off');
  await button(page, 'Add the first 199').click();
  await expect(page.getByLabel('Add an agent')).toBeHidden();
  await submit(page, 'Save for 200 agents');
});
