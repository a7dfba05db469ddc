// Takes the pictures of docs/images from the demo: npm run screenshots
import type { Page } from '@playwright/test';

import { AURORA, lastInvoice } from '../tests/support/figures';
import { expect, test } from '../tests/support/fixtures';

async function save(page: Page, name: string): Promise<void> {
  await page.locator('h1').first().waitFor();
  // Nothing is asserted here, and a page's blocks arrive one after the other.
  await page.waitForTimeout(4000);
  await page.screenshot({ path: `../../../docs/images/${name}.png` });
}

test('the client’s pages', async ({ cluster, signIn }) => {
  const page = await signIn('manager');
  await save(page, 'overview');
  const { invoice } = await lastInvoice(cluster);
  const { items } = await cluster.get('/v1/companies/{company_id}/items', {
    ...AURORA,
    month: invoice.month,
    pageSize: 1,
  });
  await page.goto(
    `/cmp_aurora/invoices/${invoice.month}?${new URLSearchParams({ line: items[0]!.lineId, item: items[0]!.itemId })}`,
  );
  await save(page, 'invoice');
  await page.goto('/cmp_aurora/agreement');
  await save(page, 'agreement');
});

test('the set-up', async ({ signIn }) => {
  await save(await signIn('administrator', '/setup/queues?id=que_aurora-bookings'), 'admin');
});

test('the desk', async ({ signIn }) => {
  const page = await signIn('agent');
  for (const name of ['Start shift', 'Use this browser', 'Available']) await page.getByRole('button', { name }).click();
  await page.getByRole('main').getByRole('button', { name: 'Answer' }).last().click();
  await page.getByLabel('Booking changed').check();
  await page.getByRole('textbox', { name: 'Note' }).fill('Wants to fly on 16 January instead of the 9th, same hotel.');
  await page.getByRole('button', { name: 'Transfer' }).click();
  await page.getByRole('searchbox').fill('travel');
  await save(page, 'desk');
  await page.getByRole('button', { name: 'Hang up' }).last().click();
  await page.getByRole('button', { name: 'End shift' }).click();
  await expect(page.getByRole('button', { name: 'Start shift' })).toBeVisible();
});

// Last, because Borealis' queue takes a minute or two to back up.
test('the floor', async ({ cluster, signIn }) => {
  const waiting = async () =>
    (await cluster.get('/v1/companies/{company_id}/live', { company_id: 'cmp_borealis' })).waitingCount;
  await expect.poll(waiting, { timeout: 200_000 }).toBeGreaterThan(0);
  await save(await signIn('supervisor'), 'floor');
});
