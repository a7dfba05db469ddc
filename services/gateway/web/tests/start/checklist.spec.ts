// Start, and the set-up's pages in a cluster that has nothing yet.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP } from '../support/layout';
import { openPage } from '../support/navigation';

test.use({ seed: 'empty' });

const press = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true }).click();

async function apply(page: Page): Promise<void> {
  await press(page, /^Review \d+ pending/);
  await press(page, /^Apply \d+ change/);
  await expect(page.getByText(/^Revision \d+ is applied/)).toBeVisible();
  await expect(page.locator('.drawer')).toHaveCount(0);
}

async function addClient(page: Page): Promise<void> {
  await page.getByLabel('Name of the first client').fill('Borealis');
  await press(page, 'Add a client');
}

test('only applied changes tick the steps, also without the server’s status @short', async ({ signIn }) => {
  const page = await signIn('administrator', '/', {
    prepare: (it) => it.route('**/v1/setup', (route) => route.fulfill({ status: 503, json: {} })),
  });
  await expect(page).toHaveURL('/setup/start');
  await expect(page.getByText('It needs a client, an agent, a queue with agents and a call button.')).toBeVisible();
  await addClient(page);
  await press(page, 'Add an agent');
  await submit(page, 'Add an agent', { Name: 'Vera Lind', 'E-mail': 'vera@example.com' });
  await press(page, 'Add a queue');
  await press(page, 'Add a call button');
  await expect(page.getByText('not applied yet')).toHaveCount(4);
  await expect(page.getByText('0 of 7 steps')).toBeVisible();
  await apply(page);
  await expect(page.getByText('3 of 7 steps')).toBeVisible();
  await expect(page.getByRole('listitem', { name: 'A backup' }).getByRole('status')).toBeVisible();
  await press(page, 'Invite 1');
  await expect(page.getByRole('dialog')).toBeVisible();
});

test('the steps say why a call or a chat would not be answered', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/agents', { viewport: LAPTOP });
  await press(page, 'Add an agent');
  await submit(page, 'Add an agent', { Name: 'Vera Lind' });
  await openPage(page, 'Set-up', 'Start');
  await addClient(page);
  await press(page, 'Add a queue');
  await press(page, 'Add a call button');
  await page.getByLabel('Site that may show it').fill('our shop');
  await press(page, 'Add a chat');
  await expect(page.getByText('Enter the address of a site')).toBeVisible();
  await page.getByLabel('Site that may show it').fill('borealis.example');
  await press(page, 'Add a chat');
  await press(page, 'Let all agents chat');
  await expect(page.getByText('No agent has the chat channel')).toBeHidden();
  await apply(page);

  await press(page, 'Call');
  await page.getByText('Reached General').waitFor();
  // The button ignores a click within half a second of the last one.
  await page.getByRole('button', { name: 'Hang up' }).click({ delay: 600 });
  await expect(page.getByText('No phone rang.')).toBeVisible();

  const preview = page.frameLocator('iframe');
  await preview.getByRole('textbox', { name: 'Message' }).fill('Testing');
  await preview.getByRole('button', { name: 'Send' }).click();
  await expect(page.getByRole('listitem', { name: 'Chat on' }).getByRole('img', { name: 'Done' })).toBeVisible();
  await page.reload();
  await expect(preview.getByText('Testing')).toBeVisible();
  await expect(page.getByText('None is set up.')).toBeVisible();
  await expect(page.getByRole('link', { name: 'E-mail it' })).toHaveAttribute('href', /^mailto:.*inb_borealis/);
  await press(page, 'How to set it up');
  await expectAccessible(page);

  await openPage(page, 'Set-up', 'IVR flows');
  await page.getByRole('main').getByRole('link').first().click();
  await expect(page.getByRole('option', { name: 'General' }).first()).toBeAttached();
  await expect(page.getByRole('option', { name: 'Site chat' })).toHaveCount(0);
});

test('a first number brings its client, flow and queue, and a contract needs no dialog', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/numbers');
  await press(page, /^New/);
  await submit(page, 'New', {
    'Name of the first client': 'Borealis',
    'Phone number, with + and the country code': '+49 30 23125000',
  });
  await openPage(page, 'Set-up', 'Clients');
  await page.getByRole('link', { name: 'Borealis' }).click();
  await press(page, 'Add a contract');
  await expect(page.getByRole('button', { name: 'Review 5 pending changes' })).toBeVisible();
  await apply(page);
});

test('a typed document is still there after another page', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/document');
  await page.locator('textarea').fill('skills: []');
  await openPage(page, 'Set-up', 'Teams');
  await openPage(page, 'Set-up', 'Document');
  await expect(page.locator('textarea')).toHaveValue('skills: []');
});
