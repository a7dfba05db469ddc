// The set-up: forms, change sets, uploads and the import.
import type { Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, readOnlyTest, test } from './support/fixtures';
import { HELIO, SUPPORT } from './support/scene';
import { wav } from './support/wav';

const NUMBER = '+493023125000';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const section = (page: Page, name: string) =>
  page
    .getByRole('navigation', { name: 'Set-up' })
    .getByRole('link', { name: new RegExp(`^${name}`) })
    .click();

/** Applies the pending changes. */
async function apply(page: Page, revision: number) {
  await page.keyboard.press('Control+Enter');
  await button(page, /^Apply \d+ change/).click();
  await expect(page.getByText(`Revision ${revision} is applied.`)).toBeVisible();
  await page.keyboard.press('Escape');
}

test.describe('from nothing', () => {
  test.use({ seed: 'empty' });

  test('a new client gets its first answered call without YAML @short', async ({ cluster, phones, signIn }) => {
    const page = await signIn('administrator', '/setup/clients');
    await button(page, 'Add a client').click();
    await submit(page, 'Add a client', {
      Name: 'Borealis',
      'Phone number, with + and the country code': '+49 30 23125000',
    });

    await page.getByRole('link', { name: 'Main line' }).click();
    await page.getByLabel('Add a step').selectOption('menu');
    await page
      .getByLabel('Upload')
      .first()
      .setInputFiles({ name: 'Welcome.wav', mimeType: 'audio/wav', buffer: wav() });
    await button(page, 'Play Welcome').click();
    await expect.poll(() => page.locator('audio').evaluate((it: HTMLAudioElement) => it.duration)).toBeCloseTo(0.5, 1);
    await expectAccessible(page);
    await button(page, 'Test call').click();
    await page.getByText('Hears “Welcome”').waitFor();
    await button(page, '1').click();
    await expect(page.locator('.trial li').last()).toContainText('General');

    await section(page, 'Agents');
    await button(page, 'Add an agent').click();
    await submit(page, 'Add an agent', { Name: 'Vera Lind' });
    await button(page, 'Generate a password').click();
    await expect(page.getByLabel('Phone password')).toHaveValue(/^\w{20}$/);
    const password = await page.getByLabel('Phone password').inputValue();
    await page.getByText('Borealis · General').waitFor();
    await apply(page, 2);

    const phone = await phones.seat({ id: 'agt_vera-lind', user: '1001', password });
    const caller = await phones.dial(NUMBER);
    await expect.poll(() => caller.loudCount, 'the caller hears the upload').toBeGreaterThan(10);
    caller.press('1');
    await phone.connected();
    await cluster.slot('agt_vera-lind', 'TALKING');
    expect(await cluster.run('get')).not.toContain(password);
  });

  test('agents come from a spreadsheet, and an earlier revision comes back', async ({ cluster, signIn }) => {
    const page = await signIn('administrator', '/setup/import');
    const rows = ['ФИО;E-mail;Группа', 'Анна Орлова;anna@example.com;Север', 'Иван Белов;ivan at example;Север'];
    const buffer = Buffer.from(rows.join('\r\n'));
    await page.getByLabel('Drop a spreadsheet here').setInputFiles({ name: 'staff.csv', mimeType: 'text/csv', buffer });
    await button(page, 'Add “Север”').first().click();
    await page.getByText('1 of 2 rows').waitFor();
    await expectAccessible(page);
    await page.getByRole('table').getByRole('textbox').fill('ivan@example.com');
    await page.keyboard.press('Enter');
    await page.getByText('2 of 2 rows').waitFor();
    await button(page, /^Add \d+ changes/).click();
    await apply(page, 2);
    expect(await cluster.run('get')).toContain('Иван Белов');

    await page.goto('/setup/revisions?id=1');
    await button(page, 'Go back to this revision').click();
    const confirmation = page.getByRole('checkbox', { name: /^Remove all/ });
    await confirmation.waitFor();
    await button(page, /^Apply \d+ change/).click();
    await expect(confirmation, 'removals need their own confirmation').toBeFocused();
    await confirmation.check();
    await apply(page, 3);
    expect(await cluster.run('get')).not.toContain('Иван Белов');
  });
});

test('a mistake shows at its field, and a document leaves a form’s change alone', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', `/setup/queues?id=${SUPPORT.id}`);
  const name = page.getByLabel('Name', { exact: true });
  const wrapUp = page.getByLabel('Wrap-up', { exact: true });
  await wrapUp.fill('soon');
  await expect(wrapUp).toHaveAttribute('aria-invalid', 'true');
  await expect(button(page, 'Apply 1 change')).toBeDisabled();
  await expectAccessible(page);
  await wrapUp.fill('45');
  await name.fill('Help desk');
  await apply(page, 2);

  await cluster.apply(cluster.document);
  expect(await cluster.run('get')).toContain('name: Help desk');
  expect(await cluster.run('get', '--history')).toContain('ada');
});

const added = (kind: string, fields: { id: string } & Record<string, unknown>, companyId = '') =>
  ({
    kind,
    key: fields.id,
    companyId,
    change: 'CHANGE_KIND_ADDED',
    json: JSON.stringify({ name: fields.id, ...fields }),
  }) as const;

test('one of 5,000 agents is found and changed, beside 500 queues', async ({ cluster, signIn }) => {
  const edits = [
    ...Array.from({ length: 500 }, (_, at) => added('queue', { id: `que_q${at}`, offer_timeout: '20s' }, HELIO)),
    ...Array.from({ length: 5000 }, (_, at) => added('agent', { id: `agt_a${at}`, sip_user: `a${at}` })),
  ];
  // One revision holds about 3,500 new agents.
  for (const part of [edits.slice(0, 2500), edits.slice(2500)])
    await cluster.post('/v1/directory/changes:apply', { edits: part });
  const page = await signIn('administrator', '/setup/agents');
  await page.getByRole('link', { name: 'agt_a0', exact: true }).waitFor();
  expect(await page.getByRole('row').count(), 'only the visible rows are drawn').toBeLessThan(250);
  await page.getByLabel('Name, e-mail or extension').fill('a4321');
  await page.getByRole('link', { name: 'agt_a4321' }).click();
  await page.getByLabel('Name', { exact: true }).fill('Wanda');
  await apply(page, 4);
  expect(await cluster.run('get', '--history'), 'a key signs with its name').toContain('operator');
});

readOnlyTest('dates are typed in the order of the portal’s language, not the browser’s', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/hours', {
    locale: 'en-US',
    prepare: (it) => it.addInitScript(() => localStorage.setItem('trunkline-language', 'ru')),
  });
  await button(page, /^Создать/).click();
  await submit(page, 'Создать', { Название: 'Office' });
  await button(page, 'Добавить выходной').click();
  await page.locator('.hours-row').getByRole('spinbutton').first().click();
  await page.keyboard.type('31012099');
  await expect(page.locator('.hours-row .date-field').first()).toHaveText('31.01.2099');
  await button(page, 'Повторять ежегодно').click();
  await expect(page.locator('.hours-row').last()).toContainText('31 янв. ежегодно');

  // A day without its time does not apply the changes at once.
  const effective = page.getByRole('complementary').getByRole('spinbutton');
  await effective.first().click();
  await page.keyboard.type('31012099');
  await button(page, /^Применить/).click();
  await expect(effective.nth(3)).toBeFocused();
});

test('the limits of calls are set beside the trunks', async ({ cluster, signIn }) => {
  const revision = Number(/^revision: (\d+)/m.exec(await cluster.run('get'))?.[1]);
  const page = await signIn('administrator', '/setup/trunks');
  await page.getByLabel('Calls a day by one agent').fill('800');
  await page.getByLabel('Longest call without an agent').fill('180');
  await apply(page, revision + 1);
  expect(await cluster.run('get')).toMatch(/calls_per_agent: 800,?\s+external_call_max: 3h/);
});
