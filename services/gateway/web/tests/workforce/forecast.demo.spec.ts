// The demo's forecast, as a client and a planner use it.
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';

const inTwoWeeks = () => new Date(Date.now() + 14 * 86_400_000).toISOString().slice(0, 10);

test('a promotion raises the forecast until it is withdrawn', async ({ signIn }) => {
  const page = await signIn('manager', `/cmp_aurora/forecast?week=${inTwoWeeks()}`);
  await expect(page.getByRole('heading', { level: 1 })).toContainText('contacts are forecast');
  await expect(page.getByRole('row', { name: /^1 day ahead/ })).toBeVisible();
  // The form is sent before its date fields have arrived, as on a slow line.
  const sent = page.waitForRequest((request) => request.postData()?.includes('Winter sale') ?? false);
  await page.route('**/DateField-*.js', (route) => sent.then(() => route.continue()));
  await page.getByRole('button', { name: 'Announce a promotion' }).click();
  await submit(page, 'Announce a promotion', { 'Per cent more; negative for fewer': '50', Reason: 'Winter sale' });
  await expect(page.getByRole('row', { name: /Winter sale/ })).toContainText(/\+50%.*Ines/);
  await expect(page.getByText(/^Adjusted from/)).toHaveCount(1);
  await page.getByRole('button', { name: 'Withdraw: Winter sale' }).click();
  await submit(page, 'Withdraw');
  await expect(page.getByText(/^Adjusted from/)).toHaveCount(0);
});

test('five times the contacts miss the service level, and sharing is compared', async ({ signIn }) => {
  const page = await signIn('administrator', `/schedule/what-if?day=${inTwoWeeks()}`);
  await page.getByLabel('Contacts, in %').fill('500');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect(page.getByRole('heading', { name: /service level is missed/ })).toBeVisible();
  await expect(page.getByRole('columnheader', { name: 'Margin' })).toBeVisible();
  await page.getByRole('button', { name: 'Compare' }).click();
  await expect(page.getByText(/^Shared, the busiest quarter-hour needs/)).toBeVisible();
});
