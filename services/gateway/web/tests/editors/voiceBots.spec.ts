// Voice bots: the consent, the flow step, the price and the report.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, SUPPORT } from '../support/scene';
import { until } from '../support/until';

test.use({ settings: ['media.lookup_networks=127.0.0.1/32'] });

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const field = (page: Page, label: string) => page.getByRole('main').getByLabel(label, { exact: true });

async function apply(page: Page) {
  await button(page, /^Apply \d+ change/).click();
  await expect(page.getByText(/Revision \d+ is applied/)).toBeVisible();
}

test('a bot step is added, tried and applied with the client’s consent', async ({ cluster, signIn }) => {
  const url = 'wss://bots.example.net/orders';
  const page = await signIn('administrator', '/setup/flows?id=flw_portal-h1', { viewport: LAPTOP });
  await page.getByLabel('Add a step').selectOption('bot');
  await field(page, 'URL').fill(url);
  await field(page, 'Longest silence').fill('8');
  await field(page, 'Time limit').fill('2');
  await field(page, 'Answer if the bot closes without a result').fill('resolved');
  await button(page, 'Add a parameter').click();
  const parameter = page.getByRole('group', { name: 'Parameters 1' });
  await parameter.getByLabel('Name').fill('persona');
  await parameter.getByLabel('Value').fill('aurora');
  await expect(field(page, 'The bot’s answer')).toHaveValue('resolved');
  await expect(page.locator('.side-form')).toContainText('always lead to the flow’s queue, Technical support');
  await expect(page.locator('.flow-canvas text')).toContainText(['resolved', 'otherwise', '0 or failure']);
  await expect(page.locator('.side-form')).toContainText('Helio Mobile has not consented to voice bots');
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);

  await page.goto(`/setup/clients?id=${HELIO}`);
  await page.getByText('Speech analytics, text-to-speech and voice bots').click();
  await page.getByLabel('audio and numbers to go to voice bots').check();

  await page.goto('/setup/flows?id=flw_portal-h1');
  await button(page, 'Test call').click();
  const last = page.locator('.trial li').last();
  for (const [reply, end] of [
    ['resolved', 'The call ends'],
    ['0', 'Waits in the queue Technical support'],
    ['', 'Waits in the queue Technical support'],
  ] as const) {
    await expect(last).toContainText(`Talks to the bot ${url}`);
    if (reply) await page.getByRole('textbox', { name: 'Reply' }).fill(reply);
    await button(page, reply ? 'Reply' : 'The bot fails').click();
    await expect(last).toHaveText(end);
    await button(page, 'Start again').click();
  }

  await button(page, /^Review/).click();
  await expect(page.locator('.deltas')).toContainText('Longest silence: 8');
  await apply(page);
  const document = await cluster.run('get');
  for (const part of ['allow_bots: true', url, 'value: aurora', 'silence: 8s', 'limit: 2m', 'close_answer: resolved'])
    expect(document).toContain(part);

  // The saved step comes back as it was typed: an edit that is undone leaves no change.
  await page.goto('/setup/flows?id=flw_portal-h1');
  await button(page, /^bot Voice bot/).click();
  await expect(parameter.getByLabel('Value')).toHaveValue('aurora');
  await field(page, 'Time limit').fill('3');
  await expect(page.locator('.flow-node.edited')).toHaveCount(1);
  await field(page, 'Time limit').fill('2');
  await expect(page.locator('.flow-node.edited')).toHaveCount(0);
});

test('a call whose bot failed is in the report, and its story says why', async ({ cluster, phones, signIn }) => {
  const page = await signIn('manager', `/${HELIO}/quality`, { viewport: LAPTOP });
  await expect(page.getByRole('heading', { name: 'Figures' })).toBeVisible();
  await expect(page.getByRole('heading', { name: 'Voice bots' })).toBeHidden();

  // A bot that works must accept within 2 s, which a pause of the machine would break. This one fails at any speed.
  const bot = createServer((_, response) => response.writeHead(503).end()).listen(0, '127.0.0.1');
  await once(bot.unref(), 'listening');
  const step = `{ name: assistant, bot: { url: 'ws://127.0.0.1:${(bot.address() as AddressInfo).port}/' } }`;
  await cluster.apply(
    cluster.document
      .replace('name: Helio Mobile', '$&\n    speech: { allow_bots: true }')
      .replace('    flows:', `$&\n      - { id: flw_portal-bot, name: Orders, queue: ${SUPPORT.id}, steps: [${step}] }`)
      .replace('    numbers:', "$&\n      - { number: '+493023125903', flow: flw_portal-bot }"),
  );
  const company = { company_id: HELIO };
  const caller = await until('the media node knows the number', () => phones.dial('+493023125903'));
  await until('the caller is queued', async () => {
    const period = { fromMs: '0', toMs: String(Date.now() + 3_600_000) };
    const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', { ...company, ...period });
    return contacts.some((it) => it.queueSegments.length > 0);
  });
  await caller.hangUp();
  bot.close();
  const { failure } = await until(
    'the call is counted',
    async () => (await cluster.get('/v1/companies/{company_id}/bots/calls', company)).calls[0],
  );
  expect(failure).not.toBe('');

  await page.reload();
  const cells = page.getByRole('table', { name: 'Voice bots by IVR flow' }).locator('tbody td');
  await expect(cells).toHaveText(['Orders', '1', '–', '0', '0', '0', '1', '0', '0:00']);
  await cells.nth(6).getByRole('link').click();
  const calls = page.getByRole('table', { name: 'Calls with a voice bot · Orders · Failed' });
  await expect(calls).toContainText(`Failed: ${failure}`);
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
  await calls.getByRole('link').click();
  await expect(page.locator('.facts')).toContainText(`The voice bot failed: ${failure}`);
});

test('a contract prices the time with a voice bot', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/contracts', { viewport: LAPTOP });
  await page
    .getByRole('main')
    .getByRole('link', { name: /Helio Mobile/ })
    .click();
  await button(page, 'Add a price').click();
  const price = page.getByRole('group', { name: 'Prices 2' });
  await price.getByLabel('Name', { exact: true }).fill('assistant');
  await price.getByRole('combobox').first().selectOption('bot_time');
  await price.getByLabel('Price', { exact: true }).fill('0.09');
  await expect(price.getByLabel('Seconds that count')).toHaveCount(0);
  await apply(page);
  expect(await cluster.run('get')).toContain('measure: bot_time, price: "0.09 EUR per minute"');
  await page.goto(`/${HELIO}/agreement?on=2099-01-01`);
  await expect(page.getByRole('main')).toContainText('Callers’ time with voice bots');
});
