// Sites, prompts and contracts are shown by their names, not by ids made from them.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { wav } from '../support/wav';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const review = (page: Page) => page.locator('.review');

async function apply(page: Page) {
  await button(page, /^Apply \d+ change/).click();
  await expect(page.getByText(/Revision \d+ is applied/)).toBeVisible();
}

test('a site keeps the name that was typed, in the set-up and on the floor', async ({ cluster, signIn }) => {
  await cluster.apply(cluster.document.replace('name: Mira Lindt, sip', 'name: Mira Lindt, site: sit_tver, sip'));
  const page = await signIn('administrator', '/setup/agents?id=agt_portal-41', { viewport: LAPTOP });
  const site = page.getByLabel('Site', { exact: true });
  // On its way, the name is that of Mira's site, which must not keep it.
  await site.pressSequentially('Тверь-2');
  await site.clear();
  await expect(button(page, /^Review/)).toBeHidden();
  await site.pressSequentially('Москва');
  await expect(page.getByRole('row', { name: /Vera/ })).toContainText('Москва');
  await expect(page.getByLabel('All sites').locator('option')).toContainText(['Москва']);
  await page.keyboard.press('Control+Enter');
  await expect(review(page).locator('ins')).toHaveText(['Москва', 'Москва']);
  await apply(page);
  expect((await cluster.run('get')).match(/sit_[\w-]+/g)?.toSorted()).toEqual(['sit_moskva', 'sit_moskva', 'sit_tver']);

  await page.goto('/setup/settings');
  await page.getByLabel('Tver, 1 agent').pressSequentially('Тверь');
  await page.getByLabel('Москва, 1 agent').fill('Москва-Сити');
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
  await apply(page);

  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: 'agt_portal-41', siteId: 'sit_moskva' });
  const floor = await signIn('supervisor', '/floor?site=sit_moskva&agent=agt_portal-41');
  await expect(floor.getByLabel('Site').locator('option')).toHaveText(['All sites', 'Москва-Сити', 'Тверь']);
  await expect(floor.getByRole('row', { name: /Vera/ })).toContainText('Москва-Сити');
  await expect(floor.getByRole('main')).not.toContainText(/moskva/i);
  await floor.goto('/wallboard?site=sit_tver');
  await expect(floor.locator('h1')).toContainText('Тверь');
});

test('an import names its new sites', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/import');
  const buffer = Buffer.from('Name;Site\nАнна Орлова;Нижний Новгород\nИван Белов;Нижний Новгород');
  await page.getByLabel('Drop a spreadsheet here').setInputFiles({ name: 'staff.csv', mimeType: 'text/csv', buffer });
  await expect(page.locator('h1')).toContainText('2');
  await expect(page.getByText('New sites: Нижний Новгород.')).toBeVisible();
  await expect(page.getByRole('cell', { name: 'Нижний Новгород' })).toHaveCount(2);
  await button(page, 'Add 3 changes').click();
  await expect(button(page, 'Apply 3 changes')).toBeEnabled();
  await apply(page);
  await expect(page.getByRole('row', { name: /Анна Орлова/ })).toContainText('Нижний Новгород');
  expect(await cluster.run('get')).toContain('Нижний Новгород');
});

test('a prompt is shown by its title, which can change while flows keep its key', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/prompts');
  await page
    .getByLabel('Upload')
    .setInputFiles({ name: 'Приветствие (новое).wav', mimeType: 'audio/wav', buffer: wav() });
  const title = page.getByLabel('Name', { exact: true });
  await expect(title).toHaveValue('Приветствие (новое)');
  await title.fill('Добрый день');
  await expect(page.getByRole('link', { name: /Добрый день/ })).toBeVisible();
  await apply(page);

  await page.goto('/setup/flows?id=flw_portal-h1');
  await page.getByLabel('Greeting', { exact: true }).fill('Добрый день');
  await expect(button(page, /Play “Добрый день”/)).toBeVisible();
  await page.getByLabel('Music on hold', { exact: true }).fill('Джаз');
  await page.getByLabel('Upload').nth(1).setInputFiles({ name: 'track01.wav', mimeType: 'audio/wav', buffer: wav() });
  await expect(button(page, 'Play Джаз')).toBeVisible();
  await button(page, 'Test call').click();
  await expect(page.getByText('Hears “Добрый день”')).toBeVisible();
  await page.keyboard.press('Control+Enter');
  await expect(review(page).locator('ins')).toHaveText(['Добрый день', 'Джаз']);
  await expect(page.locator('body')).not.toContainText(/privetstvie|dzhaz/i);
  await apply(page);
  expect(await cluster.run('get')).toContain('greeting_prompt: privetstvie-novoe');
});

test('a contract is shown by its client, and by what it prices when there are several', async ({ cluster, signIn }) => {
  const contract = (id: string, unit: string) =>
    `{ id: ${id}, version: 1, unit: ${unit}, price: 0.50 EUR per minute, increment: 1s }`;
  const contracts = [contract('ctr_tikhiy', 'talk_time'), contract('ctr_tikhiy-2', 'work_time')];
  await cluster.apply(cluster.document.replace('name: Quiet,', `$& contracts: [${contracts.join(', ')}],`));
  const page = await signIn('administrator', '/setup/contracts?id=ctr_tikhiy/1');
  // The list has a heading for each client.
  const titles = ['Helio Mobile', 'Talk time', 'Talk and wrap-up'];
  await expect
    .poll(async () => (await page.locator('.entries a .cut').allInnerTexts()).toSorted())
    .toEqual(titles.toSorted());

  await page.getByLabel('Price', { exact: true }).first().fill('0.70');
  await expect(review(page).locator('li b')).toHaveText('Quiet (Talk time)');
  await expect(page.locator('body')).not.toContainText(/tikhiy/i);
  await page.getByRole('banner').getByRole('search').getByRole('combobox').fill('and wrap');
  await expect(page.getByRole('option', { name: /Quiet \(Talk and wrap-up\)/ })).toBeVisible();

  await page.goto('/setup/revisions?id=2');
  await expect(page.locator('.deltas b')).toHaveText(['Quiet (Talk time)', 'Quiet (Talk and wrap-up)']);
  await expect(page.getByRole('main')).not.toContainText(/tikhiy/i);
});
