// Secrets that are typed into the set-up.
import { createHmac } from 'node:crypto';
import { createSocket } from 'node:dgram';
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

test('the forms of a trunk and an inbox show why they do not work', async ({ cluster, signIn }) => {
  const registrar = createSocket('udp4').unref();
  let status = '403 Forbidden';
  registrar.on('message', (request, { port, address }) =>
    registrar.send(String(request).replace(/.*/, `SIP/2.0 ${status}`), port, address),
  );
  await once(registrar.bind(0, '127.0.0.1'), 'listening');
  const telegram = createServer((_, response) => response.writeHead(401).end('{"ok":false,"error_code":401}')).unref();
  await once(telegram.listen(0, '127.0.0.1'), 'listening');
  const trunk = `{ id: trk_portal, address: '127.0.0.1:${registrar.address().port}', user: us, registers: yes }`;
  const inbox = `{ id: inb_bot, name: Bot, queue: que_bot,
      telegram: { api_url: 'http://127.0.0.1:${(telegram.address() as AddressInfo).port}' } }`;
  await cluster.apply(
    cluster.document
      .replace(/\{ id: trk_portal.*\}/, trunk)
      .replace(
        '    queues:\n',
        `    inboxes: [${inbox}]\n$&      - { id: que_bot, name: Bot, channel: chat, offer_timeout: 60s }\n`,
      ),
  );
  const page = await signIn('administrator', '/setup/trunks', { language: 'ru' });
  const save = async (value: string) => {
    await page.locator('input[type=password]').first().fill(value);
    await page.keyboard.press('Enter');
    await button(page, 'Заменить').waitFor();
  };
  const refusal = page.getByText('Транк не зарегистрирован: провайдер отвечает кодом 403');
  await expect(refusal).toBeVisible();
  status = '200 OK';
  await save('right');
  await expect(refusal).toBeHidden();

  await page.goto('/setup/inboxes?id=inb_bot');
  await save('1:wrong');
  await expect(page.getByText(/^Сбой канала: не работает приём: Telegram [а-я ]+$/)).toBeVisible();
  registrar.close();
  telegram.close();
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
