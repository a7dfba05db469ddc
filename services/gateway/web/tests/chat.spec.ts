// Customers write, in the widget and through the channel API, and an agent answers at the desk.
import type { FrameLocator, Locator, Page } from '@playwright/test';

import { axeFindings, expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { test as base, expect } from './support/fixtures';
import { CHATS, HELIO, MARKUP, VERA } from './support/scene';
import { identityOf, SECRET_DIR, SITE_INBOX, withSite } from './support/site';
import { until } from './support/until';

const NOOR = 'agt_portal-noor';
const QUESTION = 'How was <b>our</b> help?';
/** One pixel. */
const PNG = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';

/** The scene with inboxes. The mailbox has no password, so nothing connects to its address, which is the site's. */
function withInboxes(document: string, site: string): string {
  const { host } = new URL(site);
  const queues = `      - { id: que_portal-mail, name: Mail, channel: email, offer_timeout: 60s, required_skills: [skl_portal-h1] }
      - { id: que_portal-app, name: App, channel: chat, offer_timeout: 60s, required_skills: [skl_portal-h1], screen_pop: '${site}/crm?contact={contact_id}' }
    inboxes:
      - { id: ${SITE_INBOX}, name: Site, queue: ${CHATS.id}, survey: { question: '${QUESTION}' }, web_chat: { origins: ['${site}'], greeting: Welcome., offline_inbox: inb_portal-mail } }
      - { id: inb_portal-mail, name: Mail, queue: que_portal-mail, email: { address: help@helio.example, imap: 'imaps://${host}', smtp: 'smtps://${host}' } }
      - { id: inb_portal-app, name: App, queue: que_portal-app, api: { window: 24h } }
    canned_replies:
      - { id: rpl_portal-refund, title: Refund, shortcut: refund, text: 'We refund {amount} today.' }
    flows:
`;
  const noor = `  - { id: ${NOOR}, name: Noor Haddad, sip_user: '1095', sip_password: portal-test, skills: [skl_portal-h1], channels: [{ channel: chat }] }\n`;
  return document
    .replace('    flows:\n', queues)
    .replace('{ channel: voice }, ', '{ channel: email }, ')
    .replace(', interrupted_by: [voice]', '')
    .replace('\nagents:\n', `\nagents:\n${noor}`);
}

const test = base.extend<{ site: string }>({
  site: ({ cluster }, provide) =>
    withSite(cluster.http, async (site) => {
      await cluster.apply(withInboxes(cluster.document, site));
      const headers = { 'x-visitor-token': 'x'.repeat(22) };
      await until(
        'channels has the inbox',
        async () => (await fetch(`${cluster.http}/chat/${SITE_INBOX}/availability`, { headers })).ok,
      );
      await provide(site);
    }),
});
test.use({ settings: [`channels.secret_dir=${SECRET_DIR}`] });

type Within = Page | Locator | FrameLocator;
const button = (within: Within, name: string) => within.getByRole('button', { name, exact: true });
const field = (within: Within, name: string) => within.getByRole('textbox', { name, exact: true });
const texts = (within: Within) => within.getByRole('log').locator('.bubble');

async function write(within: Within, name: string, text: string) {
  await field(within, name).fill(text);
  await field(within, name).press('Enter');
}

async function seat(cluster: Cluster, agent_id: string) {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id });
}

/** Waits until the widget would offer a chat, and not the offline form. */
async function staffed(cluster: Cluster) {
  const headers = { 'x-visitor-token': 'x'.repeat(22) };
  const read = async () => (await fetch(`${cluster.http}/chat/${SITE_INBOX}/availability`, { headers })).json();
  await until('the chat is staffed', async () => (await read()).online);
}

const widget = (page: Page, call: string, argument = '') =>
  page.evaluate(`TrunklineChat.${call}(${JSON.stringify(argument)})`);

test('a visitor and an agent chat through a reload and a sleep, and notes stay inside @short', async ({
  cluster,
  site,
  signIn,
}) => {
  await seat(cluster, VERA.id);
  await staffed(cluster);
  const [desk, visitor] = await Promise.all([
    signIn('agent'),
    signIn(null, site, { viewport: { width: 390, height: 800 } }),
  ]);
  await button(visitor, 'Chat').click();
  const chat = visitor.frameLocator('iframe');
  await field(chat, 'Your name (optional)').fill('Tomasz Nowak');
  await chat.locator('[type=file]').setInputFiles([
    { name: 'meter.png', mimeType: 'image/png', buffer: Buffer.from(PNG, 'base64') },
    { name: 'счёт.svg', mimeType: 'image/png', buffer: Buffer.from('<svg xmlns="http://www.w3.org/2000/svg"/>') },
  ]);
  await write(chat, 'Message', MARKUP);

  await button(desk, 'Accept').click();
  await expect(texts(desk)).toContainText([MARKUP]);
  await expect(desk.getByText('Not signed in: the name is not verified')).toBeVisible();
  await expect(texts(desk).locator('img')).toHaveCount(1);
  const [download] = await Promise.all([desk.waitForEvent('download'), button(desk, 'счёт.svg').click()]);
  expect(download.suggestedFilename()).toBe('счёт.svg');
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');

  // A variable of a canned reply blocks sending until it is filled in.
  await field(desk, 'Reply').fill('#ref');
  await expect(desk.getByText('1 of 1')).toBeVisible();
  await desk.keyboard.press('Enter');
  await expect(desk.getByText('Fill in amount to send.')).toBeVisible();
  await expect(button(desk, 'Send')).toBeDisabled();
  await desk.keyboard.type('€12');
  await desk.keyboard.press('Enter');
  await expect(desk.getByText(/You.*· read/)).toBeVisible();
  await button(desk, 'Internal note').click();
  await write(desk, 'Internal note', 'A difficult customer');
  await expect(texts(desk)).toHaveCount(3);
  await expectAccessible(desk);
  await button(desk, 'Reply to Tomasz').click();

  await visitor.reload();
  await expect(texts(chat)).toContainText([MARKUP, 'We refund €12 today.']);

  // After a phone's sleep, sending works and the stream is dead. The desk misses that message too.
  let asleep = true;
  const wake = () => chat.locator('body').evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await visitor.route('**/events?*', (route) => (asleep ? undefined : route.fallback()));
  await Promise.all([visitor.waitForRequest('**/events?*'), wake()]);
  await desk.route('**/thread?*', (route) => route.abort());
  await Promise.all([visitor.waitForResponse('**/messages'), write(chat, 'Message', 'To which account?')]);
  await write(desk, 'Reply', 'Anything else?');
  await expect(desk.getByText('The customer wrote again. Read it before sending.')).toBeVisible();
  await expect(field(desk, 'Reply')).toHaveValue('Anything else?');
  await desk.unroute('**/thread?*');
  await expect(texts(desk)).toHaveCount(4);
  await write(desk, 'Reply', 'To your card.');
  await write(desk, 'Reply', 'Within three days.');
  await expect(texts(desk)).toHaveCount(6);
  asleep = false;
  await wake();
  await expect(texts(chat)).toHaveText([
    /meter/,
    /We refund/,
    'To which account?',
    'To your card.',
    'Within three days.',
  ]);
  expect(await axeFindings(visitor.frames()[1]!)).toEqual([]);

  await button(desk, 'Open a case').click();
  await submit(desk, 'Open a case', { Subject: 'Secret title', 'Text on the customer’s status page': MARKUP });
  await button(desk, 'Insert status link').click();
  await button(desk, 'Send and solve').click();
  await expect(button(desk, 'Solved')).toHaveAttribute('aria-pressed', 'true');
  const status = await signIn(null, (await texts(chat).getByRole('link').getAttribute('href'))!, { language: 'ru' });
  await expect(status.getByRole('main')).toHaveText(
    /^Helio MobileЗаявка \d+: Решена[^<]+<img src=x onerror=document.title=1>Обновлено[^A-Za-z]+$/,
  );
  await expect(texts(desk)).toHaveCount(7);
  await button(desk, 'End chat').click();
  await expect(chat.getByText('The chat has ended')).toBeVisible();

  await until('reporting has the contact', () =>
    cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', { company_id: HELIO, contact_id: contactId }),
  );
  const at = `/${HELIO}/calls/${contactId}`;
  const [client, staff] = await Promise.all([signIn('manager', at), signIn('administrator', at)]);
  await expect(texts(staff)).toHaveCount(7);
  await expect(texts(client)).toHaveCount(6);
  await expect(client.getByText('A difficult customer')).toHaveCount(0);
});

test('the offline form becomes an e-mail, and each signed-in user gets a clean start', async ({
  cluster,
  site,
  signIn,
}) => {
  const visitor = await signIn(null, site);
  const chat = visitor.frameLocator('iframe');
  await button(visitor, 'Chat').click();
  await field(chat, 'Your e-mail address').fill('ida@customer.example');
  await field(chat, 'Message').fill('Please call me.');
  await button(chat, 'Send').click();
  await expect(chat.getByText('We will answer at ida@customer.example.')).toBeVisible();

  await seat(cluster, VERA.id);
  await staffed(cluster);
  const desk = await signIn('agent');
  await expect(texts(desk)).toContainText(['Please call me.']);
  await button(desk, 'Accept').click();
  await expect(field(desk, 'Cc:')).toBeVisible();

  // The test has no mail server, so it gives this mail HTML of its own.
  await desk.route('**/thread?*', async (route) => {
    const json = await (await route.fetch()).json();
    for (const { content } of json.messages) content.html = true;
    await route.fulfill({ json });
  });
  await desk.route('**/html?*', (route) =>
    route.fulfill({ json: { html: '<p style="font-size:40px">Large</p>', blockedImageCount: 2 } }),
  );
  await desk.reload();
  await expect(desk.frameLocator('[sandbox]').getByText('Large')).toHaveCSS('font-size', '40px');
  await expect(desk.getByText('2 remote images are blocked.')).toBeVisible();
  await desk.unrouteAll({ behavior: 'ignoreErrors' });
  await desk.close();

  const become = async (identity: string) => {
    await widget(visitor, identity ? 'identify' : 'signOut', identity);
    await widget(visitor, 'open');
  };
  await become(identityOf('user-1', 'Ida'));
  await write(chat, 'Message', 'My contract number is 4711.');
  await expect(texts(chat)).toHaveText(['My contract number is 4711.']);
  await become(identityOf('user-2', 'Jon'));
  await write(chat, 'Message', 'Hello');
  await expect(texts(chat)).toHaveText(['Hello']);
  await become(identityOf('user-1', 'Ida', 'a forged secret'));
  await expect(chat.getByText('Sign in on this site to chat with us.')).toBeVisible();
  await expect(texts(chat)).toHaveCount(0);
  await become(identityOf('user-1', 'Ida'));
  await expect(texts(chat)).toHaveText(['My contract number is 4711.']);
  await widget(visitor, 'signOut');
  await expect(visitor.locator('iframe')).toHaveCount(0);
  expect(await visitor.evaluate(() => localStorage.length)).toBe(0);
});

test('an agent resends a failed reply, transfers a chat, and has only templates after the window', async ({
  cluster,
  site,
  signIn,
}) => {
  await seat(cluster, VERA.id);
  const post = (address: string, hoursAgo: number) =>
    cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', {
      company_id: HELIO,
      inbox_id: 'inb_portal-app',
      externalId: address,
      address,
      name: address,
      text: 'Hello',
      sentAtMs: String(Date.now() - hoursAgo * 3_600_000),
    });
  const { threadId, contactId } = await post('Helen', 0);
  const desk = await signIn('agent');
  await expect(desk.getByRole('link', { name: 'Open in CRM' })).toBeVisible();
  const [crm] = await Promise.all([desk.context().waitForEvent('page'), button(desk, 'Accept').click()]);
  await expect(crm).toHaveURL(`${site}/crm?contact=${contactId}`);
  await crm.close();

  await write(desk, 'Reply', 'Good morning');
  await expect(texts(desk)).toHaveCount(2);
  await cluster.post('/v1/companies/{company_id}/threads/{thread_id}/messages/{number}:report', {
    company_id: HELIO,
    thread_id: threadId,
    number: '2',
    status: 'DELIVERY_STATUS_FAILED',
    reason: 'invalid_address',
  });
  await expect(desk.getByText('Not delivered: the address is not valid.')).toBeVisible();
  await button(desk, 'Send again').click();
  await expect(desk.getByText(/You.*· sending/)).toBeVisible();

  await seat(cluster, NOOR);
  await button(desk, 'Transfer').click();
  await expect(desk.getByRole('region', { name: 'Transfer' }).locator('.destination').first()).toHaveText('App');
  await desk.getByRole('searchbox', { name: /^Name, team/ }).fill('noor');
  await desk.keyboard.press('Enter');
  expect((await cluster.slot(NOOR, 'RESERVED')).contactId).toBe(contactId);

  // Only WhatsApp inboxes have templates, and the test has no provider.
  await desk.route('**/thread?*', async (route) => {
    const json = await (await route.fetch()).json();
    json.thread.capabilities.templates = [
      { template: 'parcel', language: 'en', text: 'It arrives on {{1}}.', parameterNames: [''] },
    ];
    await route.fulfill({ json });
  });
  await desk.route('**/*:reply', (route) => route.fulfill({ json: { number: '2' } }));
  await post('Jens', 25);
  await desk.getByRole('region', { name: 'My work' }).getByRole('button', { name: /Jens/ }).click();
  await button(desk, 'Accept').click();
  await field(desk, 'Value 1').fill('Monday');
  await expect(field(desk, 'Reply')).toHaveCount(0);
  const [sent] = await Promise.all([desk.waitForRequest('**/*:reply'), button(desk, 'Send the template').click()]);
  expect(sent.postDataJSON()).toMatchObject({ template: { template: 'parcel', parameters: ['Monday'] } });
  await desk.unrouteAll({ behavior: 'ignoreErrors' });
});

test('a visitor leaves an address, and rates one chat in the widget and the next on its page', async ({
  cluster,
  site,
  signIn,
}) => {
  await seat(cluster, VERA.id);
  await staffed(cluster);
  const phone = { viewport: { width: 360, height: 640 } };
  const [desk, visitor] = await Promise.all([signIn('agent'), signIn(null, site, phone)]);
  const chat = visitor.frameLocator('iframe');
  const choice = (within: Within, name: string) => within.getByRole('radio', { name, exact: true });
  const answer = async (text: string) => {
    await button(desk, 'Accept').click();
    await write(desk, 'Reply', text);
    await expect(texts(chat).last()).toHaveText(text);
    await button(desk, 'End chat').click();
    await expect(chat.getByRole('radiogroup', { name: QUESTION })).toBeVisible();
  };
  await button(visitor, 'Chat').click();
  await write(chat, 'Message', 'Where is my parcel?');
  await button(chat, 'Get the answer by e-mail').click();
  // The browser accepts this address.
  await write(chat, 'Your e-mail address', 'ida@customer');
  await expect(chat.getByText('Please check the e-mail address.')).toBeVisible();
  await write(chat, 'Your e-mail address', 'ida@customer.example');
  await expect(chat.getByText('we will send the answer to ida@customer.example.')).toBeVisible();
  await visitor.reload();
  await expect(chat.getByText('we will send the answer by e-mail.')).toBeVisible();
  await button(chat, 'Change the address').click();
  expect(await axeFindings(visitor.frames()[1]!)).toEqual([]);
  await write(chat, 'Your e-mail address', 'ida@home.example');
  await expect(chat.getByText('we will send the answer to ida@home.example.')).toBeVisible();
  await expect(texts(chat)).toHaveText(['Where is my parcel?']);

  await answer('It arrives today.');
  await visitor.reload();
  await button(chat, 'Send the rating').click();
  await expect(chat.getByText('Please choose a rating.')).toBeVisible();
  // Enter sends nothing, or the rating would stay at 1.
  await choice(chat, 'Very dissatisfied').check();
  await visitor.keyboard.press('Enter');
  await choice(chat, 'Satisfied').check();
  await field(chat, 'Comment (optional)').fill(MARKUP);
  expect(await axeFindings(visitor.frames()[1]!)).toEqual([]);
  const [sent] = await Promise.all([visitor.waitForRequest('**/rate/*'), button(chat, 'Send the rating').click()]);
  expect(sent.postDataJSON()).toEqual({ rating: 4, comment: MARKUP });
  await expect(chat.getByText('Thank you for your rating.')).toBeFocused();
  await visitor.reload();
  await expect(chat.getByText('Thank you for your rating.')).toBeVisible();

  await write(chat, 'Message', 'And the invoice?');
  await expect(chat.getByText('Thank you for your rating.')).toBeHidden();
  await answer('It is in the parcel.');
  await visitor.route('**/rate/*', (route) => route.abort());
  await choice(chat, 'Satisfied').check();
  const [lost] = await Promise.all([visitor.waitForRequest('**/rate/*'), button(chat, 'Send the rating').click()]);
  await expect(chat.getByText('Not sent. Please try again.')).toBeVisible();

  const [page, late] = await Promise.all([
    signIn(null, lost.url(), phone),
    signIn(null, lost.url(), { language: 'ru' }),
  ]);
  await choice(late, 'Плохо').check();
  await choice(page, 'Very satisfied').check();
  await expectAccessible(page);
  await button(page, 'Send the rating').click();
  for (const it of [page, chat]) await expect(it.getByText('Thank you for your rating.')).toBeVisible();
  await button(late, 'Отправить оценку').click();
  await expect(late.getByText('Мы уже получили вашу оценку')).toBeVisible();
  await page.reload();
  await expect(page.getByRole('main')).toHaveText('Helio MobileYour ratingThank you for your rating.');
});

test('the page of a rating says why it has no form', async ({ signIn }) => {
  const page = await signIn(null, '/rate/unknown');
  await expect(page.getByRole('heading')).toHaveText(/^There is no survey at this address/);
  await page.route('**/status', (route) => route.fulfill({ status: 503 }));
  await page.reload();
  await expect(page.getByRole('heading')).toHaveText(/^The survey is not available/);
  // A survey takes days to expire. The inbox's language comes before the browser's.
  const json = { companyName: 'Helio', question: QUESTION, language: 'ru', rating: 0, expired: true };
  await page.route('**/status', (route) => route.fulfill({ json }));
  await page.reload();
  await expect(page.getByRole('main')).toHaveText('HelioВаша оценкаОпрос завершён.');
});

test('the form of an inbox adds a survey, and keeps one', async ({ cluster, site, signIn }) => {
  const page = await signIn('administrator', `/setup/inboxes?id=${SITE_INBOX}`);
  await expect(field(page, 'Question')).toHaveValue(QUESTION);
  await expect(field(page, 'Ask after')).toHaveCount(0);
  await field(page, 'Title').fill('Helio help');
  await page.getByRole('link', { name: 'Mail', exact: true }).click();
  await page.getByLabel('Ask customers for a rating').check();
  await field(page, 'Question').fill('Did we help?');
  await expect(page.getByLabel('Portal address for the link')).toHaveValue(cluster.http);
  await field(page, 'Ask after').fill('90');
  await page.getByRole('button', { name: /^Apply 2 changes/ }).click();
  await expect(page.getByText(/Revision \d+ is applied/)).toBeVisible();
  const document = await cluster.run('get');
  for (const it of [site, 'Helio help', QUESTION, 'Did we help?', cluster.http, 'delay: 1h30m'])
    expect(document).toContain(it);
});
