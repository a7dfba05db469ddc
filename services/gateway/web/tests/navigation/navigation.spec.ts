// The rail, the column, the client filter and the search.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, readOnlyTest, test } from '../support/fixtures';
import { LAPTOP, layoutFaults, LONG_NAME } from '../support/layout';
import { clientFilterOf, columnOf, openPage, railOf } from '../support/navigation';
import { HELIO, OLGA, QUIET, SUPPORT, VERA } from '../support/scene';

const GROUPS = 'Desk Floor Contacts Campaigns Planning Quality Reports Clients Billing Set-up'.split(' ');

const currentOf = (page: Page) => columnOf(page).locator('[aria-current=page]');
const searchOf = (page: Page) => page.getByRole('banner').getByRole('search').getByRole('combobox');

readOnlyTest('the client stays from page to page, and changes neither page nor groups @short', async ({ signIn }) => {
  const page = await signIn('administrator');
  await expect(railOf(page).getByRole('link')).toHaveText(GROUPS);
  await openPage(page, 'Contacts', 'Callbacks');
  await expect(page.getByText('For which client?')).toBeVisible();
  await page.getByRole('link', { name: 'Helio Mobile' }).click();
  await expect(page).toHaveURL(`/${HELIO}/callbacks`);
  await expect(railOf(page).getByRole('link')).toHaveText(GROUPS);
  await openPage(page, 'Floor', 'Intraday');
  await expect(page).toHaveURL(`/intraday?client=${HELIO}`);
  await expect(currentOf(page)).toHaveText('Intraday');
  await clientFilterOf(page).selectOption(QUIET);
  await expect(page).toHaveURL(`/intraday?client=${QUIET}`);
  await clientFilterOf(page).selectOption('');
  await expect(page.getByText('For which client?')).toBeVisible();

  await page.goto(`/${HELIO}/calls/ctc_none?zone=UTC`);
  await expect(currentOf(page)).toHaveText('All contacts');
  await clientFilterOf(page).selectOption(QUIET);
  await expect(page).toHaveURL(`/${QUIET}/calls?zone=UTC`);
});

readOnlyTest('a user with one client is not asked, and an agent has a flat rail @short', async ({ signIn }) => {
  const manager = await signIn('manager', '/all/calls?outcome=abandoned');
  await expect(manager).toHaveURL(`/${HELIO}/calls?outcome=abandoned`);
  await expect(clientFilterOf(manager)).toHaveCount(0);
  const agent = await signIn('agent', '/my-day');
  await expect(railOf(agent).getByRole('link')).toHaveText([
    'Desk',
    'Cases',
    'Knowledge',
    'My day',
    'My shifts',
    'My quality',
    'Exams',
  ]);
  await expect(columnOf(agent)).toHaveCount(0);
});

readOnlyTest('an unknown client in the address is reported, and does not empty the floor', async ({ signIn }) => {
  const page = await signIn('supervisor', '/floor?client=cmp_gone');
  await page.getByRole('link', { name: 'Open without it' }).click();
  await expect(page).toHaveURL('/floor');
  await expect(page.getByRole('main')).toContainText('Technical support');
});

readOnlyTest('the keys work in a Russian layout, and not while typing', async ({ signIn }) => {
  const page = await signIn('supervisor', `/floor?client=${HELIO}`, { language: 'ru' });
  const press = (key: string, code: string) => page.locator('body').dispatchEvent('keydown', { key, code });
  await page.getByRole('searchbox').pressSequentially('g3/\\');
  await expect(page.getByRole('searchbox')).toHaveValue('g3/\\');
  await expect(page).toHaveURL(/q=g3%2F%5C/);
  await expect(columnOf(page)).toHaveCount(0);
  await press('\\', 'Backslash');
  await expect(currentOf(page)).toHaveText('Мониторинг');
  await press('п', 'KeyG');
  await press('3', 'Digit3');
  await expect(currentOf(page)).toHaveText('Все обращения');
  await press('.', 'Slash');
  await page.keyboard.type('отчеты');
  await expect(page.getByRole('listbox').getByRole('option')).toHaveText([/^Отчёты/, /^Обзор/, /^Выгрузки/]);
  await expectAccessible(page);
  for (const key of ['ArrowUp', 'Enter']) await page.keyboard.press(key);
  await expect(page).toHaveURL(`/${HELIO}/exports`);
  await searchOf(page).fill('маржа');
  await expect(page.getByText('Ничего не найдено')).toBeVisible();
});

readOnlyTest('the search finds set-up items, and keeps an id while it asks for the client', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup');
  await expect(currentOf(page)).toHaveText('Start');
  await expect(columnOf(page).getByRole('link', { name: 'Agents' })).toHaveText('Agents4');
  await searchOf(page).fill('technical');
  await page
    .getByRole('listbox')
    .getByRole('option', { name: /^Technical support/ })
    .click();
  await expect(page).toHaveURL(`/setup/queues?id=${SUPPORT.id}`);
  await searchOf(page).fill('0171');
  await page.getByRole('option', { name: 'Calls with this number', selected: true }).waitFor();
  await searchOf(page).press('Enter');
  await expect(page).toHaveURL('/all/calls?caller=0171');
  await searchOf(page).fill('ctc_import-a2e5-0001');
  await searchOf(page).press('Enter');
  await page.getByRole('link', { name: 'Helio Mobile' }).click();
  await expect(page).toHaveURL(`/${HELIO}/calls/ctc_import-a2e5-0001`);
});

readOnlyTest('a phone has one menu, and paper and wallboards have no navigation', async ({ signIn }) => {
  const page = await signIn('manager', '/', { viewport: { width: 390, height: 844 } });
  await page.getByRole('button', { name: 'Menu' }).click();
  await expectAccessible(page, { width: 390 });
  await openPage(page, 'Billing', 'Disputes');
  await expect(page).toHaveURL(`/${HELIO}/disputes`);
  await expect(railOf(page)).toBeHidden();
  expect((await page.getByRole('banner').boundingBox())?.height).toBe(56);
  await page.setViewportSize(LAPTOP);
  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('navigation')).toHaveCount(0);
  await page.emulateMedia({ media: 'screen' });
  await openPage(page, 'Floor', 'Wallboard');
  await expect(page.getByRole('navigation').or(page.getByRole('banner'))).toHaveCount(0);
});

test('a call is offered whichever client is chosen', async ({ cluster, phones, signIn }) => {
  await cluster.apply(
    cluster.document.replace('portal-test, skills: [skl_portal]', 'portal-test, skills: [skl_portal-h1]'),
  );
  (await phones.seat(OLGA)).autoAnswer = false;
  const page = await signIn('supervisor', `/${QUIET}/calls`);
  await phones.dial(SUPPORT.number);
  await expect(page.getByRole('banner').getByRole('region', { name: 'Current contact' })).toContainText('Helio Mobile');
  await page.getByRole('link', { name: 'Back to the desk' }).click();
  await expect(page.getByRole('heading', { name: 'Helio Mobile' })).toBeVisible();
  await expect(clientFilterOf(page)).toHaveValue(QUIET);
});

test('with long names, a recorded call’s controls keep their row', async ({ cluster, phones, signIn }) => {
  await cluster.apply(
    cluster.document
      .replaceAll(/Northwind|Helio Mobile/g, LONG_NAME)
      .replace('recording: always', 'recording: on_request'),
  );
  await phones.seat(VERA);
  await phones.dial(SUPPORT.number);
  for (const language of ['en', 'ru'] as const) {
    const page = await signIn('agent', '/desk', { language, viewport: LAPTOP });
    await expect(page.locator('.my-queues')).toContainText(LONG_NAME);
    if (language === 'en') await page.getByRole('button', { name: 'Start recording' }).click();
    await page.locator('.recording-on').waitFor();
    for (const state of ['paused', 'on']) {
      await page.locator('[data-key="Alt+R"][aria-disabled=false]').click();
      await page.locator(`.recording-${state}`).waitFor();
      expect(await layoutFaults(page)).toEqual([]);
    }
  }
});
