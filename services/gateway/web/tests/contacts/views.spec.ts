// Saved views, and the report across clients.
import { readFileSync } from 'node:fs';

import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults, LONG_NAME } from '../support/layout';
import { columnOf } from '../support/navigation';
import { fail } from '../support/outage';
import { CHATS, HELIO, HOSTILE, MARKUP, QUIET, TASKS } from '../support/scene';
import { until } from '../support/until';

const SAVE = 'Save this view';
const LIMITED = `{ login: lena, name: Lena, role: supervisor, companies: [${QUIET}, ${HOSTILE}] }`;

const viewsOf = (page: Page, name: string) => columnOf(page).getByRole('list', { name }).getByRole('link');
const clientsOf = (page: Page) => page.getByRole('table').getByRole('link');

async function save(page: Page, Name: string, shared = false): Promise<void> {
  await page.getByRole('button', { name: SAVE }).click();
  if (shared) await page.getByLabel('Share with').check();
  await submit(page, SAVE, { Name });
}

async function change(page: Page, choice: string, fields = {}): Promise<void> {
  await page.getByRole('button', { name: 'Change view' }).click();
  await page.getByLabel(choice).check();
  await submit(page, 'Change view', fields);
}

test('a view follows its owner to another browser, without the number @short', async ({ cluster, signIn }) => {
  const first = await signIn('supervisor', `/${HELIO}/calls?period=week&caller=0171&longer=15`);
  await first.getByRole('button', { name: SAVE }).waitFor();
  await first.keyboard.press('v');
  await submit(first, SAVE, { Name: 'Long waits' });
  await cluster.add({ people: [LIMITED] });
  expect((await cluster.get('/v1/views', { author: 'olga' })).views).toEqual([]);

  const page = await signIn('supervisor', '/all/calls?channel=chat&zone=UTC');
  const view = viewsOf(page, 'My views');
  await change(page, 'Keep its filters', { Name: 'Slow' });
  await expect(view).toContainText(['Slow']);
  await view.click();
  await expect(page).toHaveURL(`/${HELIO}/calls?longer=15&period=week`);
  await expect(view).toHaveAttribute('aria-current');
  await page.goBack();
  await expect(view).not.toHaveAttribute('aria-current');
  await change(page, 'Replace them');
  await expect(view).toHaveAttribute('href', '/all/calls?zone=UTC&channel=chat');
  await change(page, 'Delete the view');
  await expect(view).toHaveCount(0);
});

test('shared views stay on their side and within the scope', async ({ cluster, signIn }) => {
  await cluster.add({ people: [LIMITED] });
  await save(await signIn('supervisor', `/${HELIO}/reports`), LONG_NAME, true);
  await save(await signIn('manager', `/${HELIO}/reports?agent=agt_no-1`), 'Of the client', true);
  const limited = await signIn({ login: 'lena' }, '/all/reports');
  await limited.getByRole('button', { name: 'Yesterday' }).click();
  await save(limited, 'Daily', true);
  await expect(viewsOf(limited, 'Shared views')).toHaveAttribute('href', '/all/reports?period=yesterday');
  await expect(clientsOf(limited)).toHaveText([MARKUP, 'Quiet']);
  await expect(clientsOf(limited).last()).toHaveAttribute('href', `/${QUIET}/reports?period=yesterday`);

  const reader = await signIn('reader', `/${HELIO}/reports`);
  await save(reader, 'Mine');
  await expect(viewsOf(reader, 'Shared views')).toHaveAttribute('href', `/${HELIO}/reports?agent=agt_no-1`);
  await expect(reader.getByRole('button', { name: 'Change view' })).toHaveAccessibleName('Change view: Mine');

  const page = await signIn('administrator', '/all/reports', { language: 'ru', viewport: LAPTOP });
  await expect(page.getByRole('button', { name: 'Изменить вид' })).toHaveCount(2);
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
});

test('a client’s row equals its report, and the total waits for all clients', async ({ cluster, signIn }) => {
  for (const [company_id, queue] of [
    [HELIO, CHATS],
    [HOSTILE, TASKS],
  ] as const) {
    await cluster.openContact(company_id, queue.id, 'Question');
    const report = () => cluster.get('/v1/companies/{company_id}/report', { company_id });
    await until('the contact is counted', async () => (await report()).total?.enteredCount === '1');
  }
  const outage = new RegExp(`${QUIET}/report`);
  const page = await signIn('supervisor', '/all/reports', { prepare: (it) => fail(it, outage, 'reporting') });
  const offered = page.getByRole('table').locator('td:nth-child(2)');
  const download = page.getByRole('button', { name: 'Download CSV' });
  await expect(page.getByText('missing or outdated for Quiet')).toBeVisible();
  await expect(offered).toHaveText(['1', '1', '–']);
  await expect(download).toBeDisabled();
  await page.unroute(outage);
  await page.reload();
  await expect(offered).toHaveText(['1', '1', '0', '2']);
  await expect(page.getByRole('row', { name: 'Helio Mobile' })).toContainText(/1 (met|missed|open)$/);

  await page.getByLabel('Channel').selectOption('chat');
  await expect(offered).toHaveText(['0', '1', '0', '1']);
  const [file] = await Promise.all([page.waitForEvent('download'), download.click()]);
  expect(readFileSync(await file.path(), 'utf8')).toContain('"Helio Mobile","1","0","0","","",""\r\n');
  await clientsOf(page).first().click();
  await expect(page.getByText('No contacts in this period.')).toBeVisible();
  await page.getByLabel('Channel').selectOption('task');
  await expect(page.getByText('1 contact, none answered yet')).toBeVisible();
  await page.goto('/all');
  await expect(offered).toHaveText(['1', '1', '0', '2']);
});
