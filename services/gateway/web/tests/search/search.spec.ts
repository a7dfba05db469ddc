// The header's search finds each kind within the user's scope, and says what it could not search.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { expect, readOnlyTest, test } from '../support/fixtures';
import { LAPTOP } from '../support/layout';
import { fail } from '../support/outage';
import { CHATS, HELIO, HOSTILE, MARKUP, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';

const fieldOf = (page: Page) => page.getByRole('banner').getByRole('search').getByRole('combobox');
const statusOf = (page: Page) => page.getByRole('search').getByRole('status');
const found = (page: Page, name: string) => page.getByRole('listbox').getByRole('group', { name }).getByRole('option');

const addInboxes = (cluster: Cluster) =>
  cluster.apply(
    cluster.document
      .replace(
        '    flows:\n',
        `    inboxes: [{ id: inb_portal-h, name: App, queue: ${CHATS.id}, api: { files: true } }]\n$&`,
      )
      .replace(
        '    queues:\n',
        '    inboxes: [{ id: inb_portal-test, name: App, queue: que_portal-other, api: { files: true } }]\n$&',
      )
      .replace('Other tasks, channel: task', 'Chats, channel: chat'),
  );

function write(cluster: Cluster, company_id: string, address: string, name: string, text: string) {
  const message = {
    company_id,
    inbox_id: company_id.replace('cmp', 'inb'),
    externalId: crypto.randomUUID(),
    address,
    name,
    text,
  };
  return until('the inbox takes it', () =>
    cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', message),
  );
}

const indexed = (cluster: Cluster, company_id: string, query: string, kind: 'messages' | 'cases' = 'messages') =>
  until(`${query} is found, and reporting has its contact`, async () => {
    const hit = (await cluster.post('/v1/companies/{company_id}/threads:search', { company_id, query }))[kind]!
      .hits[0]!;
    const { contact } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
      company_id,
      contact_id: hit.contacts[0]!.contactId,
    });
    return contact && { ...hit, contactId: contact.contactId };
  });

test('a search covers the user’s clients, opens a message, and forgets an erased person @short', async ({
  cluster,
  signIn,
}) => {
  await addInboxes(cluster);
  const address = 'a@home.example';
  for (let count = 0; count < 15; count++) await write(cluster, HELIO, address, 'Алёна Ёлкина', 'Жду');
  await write(cluster, HELIO, address, 'Алёна Ёлкина', `Это Ёлкина ${MARKUP}`);
  await write(cluster, HOSTILE, 'p@home.example', 'Пётр Ёлкин', 'Привет');
  const { contactId: contact_id, threadId } = await indexed(cluster, HELIO, 'елкина');
  await indexed(cluster, HOSTILE, 'привет');

  const page = await signIn('administrator', '/floor');
  await fieldOf(page).fill('елкин');
  await expect(found(page, 'Customers')).toHaveText([/^Пётр Ёлкин.*<img/, /^Алёна Ёлкина.*Helio Mobile$/]);
  await expect(found(page, 'Messages')).toContainText(MARKUP);
  await expect(found(page, 'Messages').locator('mark').first()).toHaveText('Ёлкин');
  await expectAccessible(page);
  await page.locator('.client-filter select').selectOption(HOSTILE);
  await expect(found(page, 'Customers')).toHaveText([/^Пётр/]);
  await page.locator('.client-filter select').selectOption({ index: 0 });
  await found(page, 'Messages').click();
  await expect(page).toHaveURL(new RegExp(`/${HELIO}/calls/`));
  await fieldOf(page).click();
  await expect(found(page, 'Customers')).toHaveText([/^Пётр/, /^Алёна/]);
  await page.getByRole('checkbox', { name: 'All clients' }).uncheck();
  await expect(found(page, 'Customers')).toHaveText([/^Алёна/]);

  const manager = await signIn('manager', `/${HELIO}/threads/${threadId}?message=2`);
  const marked = manager.locator('.message[aria-current]');
  await expect(marked).toContainText('Жду');
  await fieldOf(manager).fill('елкин');
  await expect(found(manager, 'Customers')).toHaveText([/^Алёна/]);
  for (const key of ['ArrowDown', 'Enter']) await manager.keyboard.press(key);
  await expect(manager).toHaveURL(`/${HELIO}/calls/${contact_id}?message=16`);
  await expect(marked).toContainText('Это Ёлкина');
  await expect(marked).toBeInViewport();

  await cluster.post('/v1/companies/{company_id}/contacts/{contact_id}:close', { company_id: HELIO, contact_id });
  await until('she is erased', () =>
    cluster.post('/v1/companies/{company_id}/personal-data:erase', { company_id: HELIO, address }),
  );
  await fieldOf(manager).press('Enter');
  await expect(statusOf(manager)).toContainText('Nothing was found. Try fewer words');
});

test('late hits leave the selection alone, More pages through them, and a case is found', async ({
  cluster,
  phones,
  signIn,
}) => {
  await addInboxes(cluster);
  await write(cluster, HOSTILE, '+491713920008', 'Texter', 'Hi');
  await write(cluster, HOSTILE, 'old', 'Vogel', 'Oldest');
  for (let count = 0; count < 7; count++) await write(cluster, HELIO, `c${count}`, `Vogel ${count}`, `Text${count}`);
  await Promise.all([indexed(cluster, HOSTILE, 'oldest'), indexed(cluster, HELIO, 'text6')]);
  const page = await signIn('supervisor');
  const [customers, selected] = [
    found(page, 'Customers'),
    page.getByRole('listbox').getByRole('option', { selected: true }),
  ];
  await page.route(`**/${HELIO}/threads:search`, (route) => selected.waitFor().then(() => route.continue()), {
    times: 1,
  });
  await fieldOf(page).fill('vogel');
  await customers.waitFor();
  await page.keyboard.press('ArrowDown');
  await expect(customers).toHaveText([/^Vogel 6/, /^Vogel 5/, /^Vogel 4/, /old/, 'More']);
  await expect(selected).toContainText('old');
  await customers.last().click();
  await expect(customers).toContainText(['c6', 'c5', 'c4', 'c3', 'c2', 'c1', 'c0', 'old']);
  await expect(customers).toHaveCount(8);

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await desk
    .getByRole('button', { name: /^Accept/ })
    .first()
    .click();
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');
  const saved = { agent_id: VERA.id, contact_id, title: 'Charged twice' };
  await until('the case is saved', () => cluster.post('/v1/agents/{agent_id}/contacts/{contact_id}/case', saved));
  await indexed(cluster, HELIO, 'twice', 'cases');
  await fieldOf(page).fill('twice');
  await expect(found(page, 'Cases')).toHaveText(/^\d+ Charged twice.*Open/);
  for (const [text, hit] of [
    ['case 1', /^1 Charged twice/],
    ['\u202A0171/392\u20110008', /^Texter/],
  ] as const) {
    await fieldOf(page).fill(text);
    await expect(page.getByRole('listbox').getByRole('option').filter({ hasText: hit })).toBeVisible();
  }
  await expect(selected).toContainText('Texter');
});

const transcribed = test.extend({
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
  settings: async ({}, provide) => {
    const server = createServer((request, response) =>
      request.resume().on('end', () => response.end('{"text":"Marzipan please"}')),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await provide([
      `quality.speech.url=http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/audio/transcriptions`,
    ]);
    server.close();
  },
});

transcribed(
  'the pane leaves a call’s controls free; the call is found by number, id and words',
  async ({ cluster, phones, signIn }) => {
    await cluster.apply(cluster.document.replace('    flows:\n', '    speech: { transcribe: true }\n$&'));
    await phones.seat(VERA);
    const caller = await phones.dial(SUPPORT.number);
    const { contactId } = await cluster.slot(VERA.id, 'TALKING');
    const desk = await signIn('agent', '/desk');
    await fieldOf(desk).fill('my');
    for (const size of [LAPTOP, { width: 390, height: 844 }]) {
      await desk.setViewportSize(size);
      await expect(found(desk, 'Pages')).toHaveCount(3);
      await desk.locator('.hang-up').hover();
    }
    await caller.speak(1500);
    await desk.locator('.hang-up').click();
    const search = { company_id: HELIO, query: 'marzipan' };
    await until(
      'it is transcribed',
      async () => (await cluster.post('/v1/companies/{company_id}/transcripts:search', search)).hits[0],
    );

    const page = await signIn('supervisor');
    for (const text of ['171 392', '0171 39200', contactId]) {
      await fieldOf(page).fill(text);
      await expect(found(page, 'Contacts')).toHaveAttribute('href', `/${HELIO}/calls/${contactId}`);
    }
    await fieldOf(page).fill('marzi');
    await found(page, 'Transcripts').click();
    await expect(page.locator('.speech-lines [aria-current]')).toContainText('Marzipan please');
  },
);

readOnlyTest(
  'a failed kind is named, unlike a service that is not installed; names are found from any page',
  async ({ signIn }) => {
    const page = await signIn('administrator', '/floor');
    await fail(page, new RegExp(`${HELIO}/transcripts:search`), 'quality');
    const json = { reason: 'UNAVAILABLE', detail: 'channels is not installed, or has never run' };
    await page.route('**/threads:search', (route) => route.fulfill({ status: 503, json }));
    await fieldOf(page).fill('marzipan');
    await expect(statusOf(page)).toHaveText('Transcripts weren’t searched');
    await expect(found(page, 'Transcripts')).toContainText('searched: Helio Mobile. Try again');
    await expectAccessible(page, { width: 390, colorScheme: 'dark' });
    await page.unrouteAll();
    let building = true;
    await page.route('**/transcripts:search', (route) =>
      building ? route.fulfill({ json: { hits: [], incomplete: true } }) : route.continue(),
    );
    await found(page, 'Transcripts').click();
    await expect(statusOf(page)).toHaveText(/^The index is still being built[^.]*\.$/);
    building = false;
    await expect(statusOf(page)).toContainText('Nothing was found');

    for (const [text, refusal] of Object.entries({ '?!': 'Type a word', ['я'.repeat(101)]: 'too long' })) {
      await fieldOf(page).fill(text);
      await expect(page.getByRole('search').getByRole('alert')).toContainText(refusal);
    }
    await fieldOf(page).fill('schnei');
    await found(page, 'Agents').click();
    await expect(page.getByRole('heading', { name: 'Vera Schneider' })).toBeVisible();
    await fieldOf(page).fill('technical');
    await found(page, 'Set-up').click();
    await expect(page).toHaveURL(`/setup/queues?id=${SUPPORT.id}`);
    await fieldOf(page).fill('rolf');
    await found(page, 'Set-up').filter({ hasText: 'Rolf' }).click();
    await expect(page).toHaveURL(/\/setup\/access/);

    const reader = await signIn('reader');
    await fieldOf(reader).fill('marzipan');
    await expect(statusOf(reader)).toHaveText('Nothing was found.');
  },
);
