import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { button, startWithList, withCampaign } from '../support/campaign';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { HELIO } from '../support/scene';

const EVA = '+493023125111';
const LEADS = `Name,Phone\nEva Lorenz,${EVA}\nRui Matos,+493023125112\nJana Roth,+493023125113\n`;
const FILE = 'Phone;DNC\n030 23125111;no\n4,93E+11;yes\n030 23125199;yes\n';

const upload = (page: Page) =>
  page
    .getByLabel('Upload do-not-call numbers')
    .setInputFiles({ name: 'stop.csv', mimeType: 'text/csv', buffer: Buffer.from(FILE) });

test('a do-not-call file is previewed, imported, mended and undone @short', async ({ cluster, signIn }) => {
  await cluster.apply(withCampaign(cluster));
  const page = await startWithList(signIn, LEADS);
  await upload(page);
  await expect(page.getByLabel('Applies to').getByRole('option')).toHaveText([
    'All campaigns of Helio Mobile',
    'Only the campaign Renewals',
  ]);
  await expect(page.getByText('Rows: 3. Numbers to add: 2. Leads to stop: 1. Unreadable rows: 1.')).toBeVisible();
  await expectAccessible(page);
  await button(page, 'Import').click();
  await expect(page.getByText(/^Last file, /)).toContainText('2 added, 1 lead stopped, 1 row unreadable.');
  await button(page, 'Mend them: stop.csv').click();
  await expect(page.getByRole('dialog')).toContainText('Line 3: A spreadsheet has rounded the number');
  await page.getByRole('dialog').getByRole('textbox').fill('+493023125112');
  await submit(page, 'Mend them');

  await page.getByRole('link', { name: 'Do-not-call: 3 numbers for Helio Mobile' }).click();
  const entries = page.getByRole('button', { name: /^Take off/ });
  await expect(entries).toHaveCount(3);
  await expectAccessible(page);
  await button(page, 'Undo: stop.csv').click();
  await submit(page, 'Undo');
  await expect(page.getByRole('cell', { name: 'undone', exact: true })).toBeVisible();
  await expect(entries).toHaveCount(1);
  await expect(entries).toHaveAccessibleName(/112$/);
});

test('a campaign and the operator have their own lists, and a limited supervisor lacks the operator’s', async ({
  cluster,
  signIn,
}) => {
  await cluster.apply(
    `${withCampaign(cluster)}  - { login: sven, name: Sven, role: supervisor, companies: [${HELIO}] }\n`,
  );
  const page = await signIn('supervisor', (await startWithList(signIn, LEADS)).url());
  await upload(page);
  await page.getByLabel('Applies to').selectOption('Only the campaign Renewals');
  await button(page, 'Import').click();
  await expect(page.getByText('0 numbers for Helio Mobile, 2 for this campaign')).toBeVisible();
  await upload(page);
  await page.getByLabel('Applies to').selectOption('All clients');
  await expect(page.getByText('Rows: 3. Numbers to add: 2. Unreadable rows: 1.')).toBeVisible();
  await button(page, 'Import').click();
  await expect(page.getByText(/^Last file for all clients/)).toContainText('2 added, 1 row unreadable.');

  const limited = await signIn({ login: 'sven' }, `/${HELIO}/campaigns?list=cpg_helio`);
  await expect(limited.getByRole('button', { name: /^Take off/ })).toHaveCount(2);
  await expect(limited.getByRole('option', { name: 'All clients' }).and(limited.locator('main *'))).toHaveCount(0);
  await limited.getByLabel('Number with +').fill(EVA);
  await button(limited, 'Find').click();
  await expect(limited.getByText('On the do-not-call list of the campaign Renewals since')).toBeVisible();
  await expect(limited.getByText('On the do-not-call list for all clients since')).toBeVisible();
  await button(limited, /^Take off.*111$/).click();
  await submit(limited, 'Take off');
  await expect(limited.getByText('1 number', { exact: true })).toBeVisible();

  await page.goto('/do-not-call');
  await button(page, 'Add to do-not-call').click();
  await page.getByRole('dialog').getByRole('textbox').fill('+493023125113');
  await submit(page, 'Add to do-not-call');
  await expect(page.getByText('3 numbers', { exact: true })).toBeVisible();
  await page.getByLabel('Phone number with +').fill(EVA);
  await button(page, 'Look up').click();
  await button(page, /^Take off/).click();
  await submit(page, 'Take off');
  await expect(page.getByText('is not on this list')).toBeVisible();
  await expectAccessible(page);
  await button(page, 'Undo: stop.csv').click();
  await submit(page, 'Undo');
  await expect(page.getByText('1 number', { exact: true })).toBeVisible();
});
