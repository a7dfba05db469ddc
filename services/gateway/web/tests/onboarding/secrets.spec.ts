// Secrets that are typed into the set-up.
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test as base } from '../support/fixtures';
import { CHATS, HELIO } from '../support/scene';
import { until } from '../support/until';
import { applyChanges, button } from './steps';

interface Delivery {
  headers: IncomingHttpHeaders;
  body: string;
}

const test = base.extend<{ receiver: { url: string; deliveries: Delivery[] } }>({
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
  receiver: async ({}, provide) => {
    const deliveries: Delivery[] = [];
    const server = createServer(async (request, response) => {
      deliveries.push({ headers: request.headers, body: await text(request).catch(() => '') });
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await provide({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/events`, deliveries });
    server.close();
  },
});

test.use({ settings: ['channels.allowed_networks=127.0.0.1/32'] });

function signature(secret: string, { headers, body }: Delivery): string {
  const hmac = createHmac('sha256', Buffer.from(secret.replace('whsec_', ''), 'base64'));
  return `v1,${hmac.update(`${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`).digest('base64')}`;
}

test('a generated and a typed secret both sign a delivery', async ({ cluster, receiver, signIn }) => {
  const page = await signIn('administrator', `/setup/integrations?client=${HELIO}`);
  await button(page, 'Add webhook').click();
  await page.locator('input[type=url]').fill(receiver.url);
  const field = page.getByRole('group', { name: 'Signing secret' });
  await field.getByLabel('Signing secret').fill('not a key');
  await button(field, 'Save').click();
  await expect(field.getByRole('alert')).toContainText('whsec_');
  await button(field, 'Cancel').click();
  await button(field, 'Generate').click();
  const secrets = [
    await field.getByRole('textbox', { name: 'Copy the new' }).inputValue(),
    `whsec_${'abcd'.repeat(8)}`,
  ];
  await field.getByLabel('Signing secret').fill(secrets.join(' '));
  await expectAccessible(page);
  await button(field, 'Save').click();
  await expect(field).toContainText(/Stored on .+ by ada/i);
  await button(field, 'Done').click();
  expect(await page.content()).not.toContain('whsec_');

  await applyChanges(page, 2);
  await button(page, /^Send a test/).waitFor();
  await cluster.openContact(HELIO, CHATS.id, 'Roaming');
  const delivery = await until('an event is delivered', async () => receiver.deliveries[0]);
  expect(delivery.headers['webhook-signature']).toBe(secrets.map((it) => signature(it, delivery)).join(' '));
});

test('an unsaved password is neither kept in the browser nor lost @short', async ({ cluster, signIn }) => {
  const stored = async () => (await cluster.get('/v1/secrets')).secrets.map((it) => it.name);
  const page = await signIn('administrator', '/setup/trunks');
  await button(page, 'Add a trunk').click();
  const field = page.getByRole('group', { name: 'Password' });
  await field.nth(1).getByLabel('Password').fill('from-the-carrier');
  await button(page, 'Remove: Carriers 1').click();
  const asked = page.waitForEvent('dialog').then((it) => it.dismiss());
  await page
    .getByRole('navigation', { name: 'Set-up' })
    .getByRole('link', { name: /^Teams/ })
    .click();
  await asked;
  await expect(field.getByLabel('Password')).toHaveValue('from-the-carrier');
  expect(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, location]))).not.toContain('from-the');

  await button(field, 'Save').click();
  await expect(button(field, 'Replace')).toBeVisible();
  expect(await stored()).toEqual(['trk_carrier.password']);
  await button(field, 'Remove: Password').click();
  await submit(page, 'Remove');
  await expect(field).toContainText('None stored.');
  expect(await stored()).toEqual([]);

  // A new trunk does not inherit the password of a removed one.
  await field.getByLabel('Password').fill('again');
  await button(field, 'Save').click();
  await expect(button(field, 'Replace')).toBeVisible();
  await button(page, 'Remove: Carriers 1').click();
  await button(page, 'Add a trunk').click();
  await expect(field).toContainText('None stored.');
});
