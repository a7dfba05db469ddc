// A planner imports a client's history and the client's own forecast.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { HELIO, today } from '../support/scene';

const DAY_MS = 86_400_000;
/** From 09:00 to 17:00, when no clocks change. */
const HALF_HOURS = Array.from(
  { length: 16 },
  (_, nth) => `${String(9 + (nth >> 1)).padStart(2, '0')}:${nth % 2 ? 30 : '00'}`,
);

async function chooseFile(page: Page, name: string, lines: string[]): Promise<void> {
  const file = { name, mimeType: 'text/csv', buffer: Buffer.from(lines.join('\n')) };
  await page.getByRole('dialog').locator('[type=file]').setInputFiles(file);
}

async function confirmImport(page: Page, result: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Import', exact: true }).click();
  await expect(dialog).toContainText(result);
  await submit(page, 'Close');
}

test('imported history makes a forecast, and the client’s own is scored beside it @short', async ({ signIn }) => {
  // Calendar days are counted in UTC, where each has 24 hours.
  const start = Date.parse(today());
  const dateIn = (days: number) => new Date(start + days * DAY_MS).toISOString().slice(0, 10);
  const dates = (from: number, count: number) => Array.from({ length: count }, (_, nth) => dateIn(from + nth));
  const page = await signIn('administrator', `/schedule/forecast?client=${HELIO}&week=${dateIn(7)}`);
  const dialog = page.getByRole('dialog');
  const verdict = page.getByRole('heading', { level: 1 });
  await expect(verdict).toHaveText('There is no forecast for this week');

  await test.step('history with an unknown heading, unknown queues and an unreadable row', async () => {
    const rows = dates(-56, 56).flatMap((date) => HALF_HOURS.map((time) => `${date},${time},Hotline,10,240`));
    await page.getByRole('button', { name: 'Import history from another system' }).click();
    await chooseFile(page, 'history.csv', [
      'Date,Time,Queue,Rings,AHT (seconds)',
      ...rows,
      `${dateIn(-1)},09:00,Canteen,3,60`,
      `${dateIn(-1)},17:00,Hotline,many,240`,
    ]);
    await expect(dialog.getByLabel('Rings', { exact: true })).toHaveValue('');
    await expect(dialog.getByRole('button', { name: 'Import', exact: true })).toBeDisabled();
    await dialog.getByLabel('Rings', { exact: true }).selectOption('Contacts offered');
    await expect(dialog).toContainText('8,960 contacts · AHT 240 s');
    await dialog.getByLabel('Hotline').selectOption('Technical support');
    await dialog.getByRole('button', { name: 'Leave out the undecided queue' }).click();
    await expect(dialog.getByRole('status')).toHaveText('1 problem prevents the import.');
    await expect(dialog).toContainText('1 of 898 rows cannot be read');
    await expect(dialog.getByRole('definition')).toHaveText(['8,960', '160', '240 s', '30 min']);
    await expect(dialog.getByLabel('Order in dates')).toBeHidden();
    await dialog.getByRole('button', { name: 'All options' }).click();
    await expect(dialog.getByLabel('Order in dates')).toBeVisible();
    await expectAccessible(page);
    await dialog.getByLabel('Leave out the unreadable rows').check();
    await confirmImport(page, 'Imported 8,960 contacts from history.csv.');
    await expect(verdict).toHaveText('1,120 contacts are forecast for this week');
    await expect(page.getByRole('row', { name: /^history\.csv/ })).toContainText(
      /History.*Technical support.*8,960.*Ada/,
    );
  });

  await test.step('the client’s daily totals, a quarter too high', async () => {
    await page.getByRole('button', { name: 'Import intervals' }).click();
    await dialog.getByLabel('Client’s forecast').check();
    await chooseFile(page, 'plan.csv', [
      'Date,Queue,Offered',
      ...dates(-14, 35).map((it) => `${it},Technical support,200`),
    ]);
    await confirmImport(page, 'Imported 7,000 contacts from plan.csv.');
    const client = await signIn('manager', `/${HELIO}/forecast?week=${dateIn(7)}`);
    for (const each of [page, client]) {
      await expect(each.getByText('Client expects 200')).toHaveCount(7);
      const cells = (name: RegExp) => each.getByRole('row', { name }).getByRole('cell');
      await expect(cells(/^By the client/)).toHaveText([/14 days/, '25.0%', '–', '–', '–', '25.0%', '–']);
      await expect(cells(/^Ours for 14 of these days/).nth(1)).toHaveText('0.0%');
    }
    await expect(client.getByRole('button', { name: /^Import/ })).toHaveCount(0);
  });

  await test.step('withdrawal', async () => {
    await page.getByRole('button', { name: 'Withdraw: plan.csv' }).click();
    await submit(page, 'Withdraw');
    await expect(page.getByText(/^(Client expects|By the client)/)).toHaveCount(0);
    await page.getByRole('button', { name: 'Withdraw: history.csv' }).click();
    await submit(page, 'Withdraw');
    await expect(verdict).toHaveText('There is no forecast for this week');
    await expect(page.getByText('Nothing has been imported.')).toBeVisible();
  });
});
