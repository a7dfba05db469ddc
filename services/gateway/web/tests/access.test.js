// Signing in, what each key sees, hostile names, and what a page says when there is nothing or a service is away.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { aurora, lastInvoice, timeOut } from './figures.js';
import { ADDRESS, ask, AURORA, closePages, launch, open, OPERATOR } from './portal.js';
import { COMPANY, define, FORMULA, MARKUP, openAs, QUEUE, QUIET } from './scene.js';

/** A name for the same gateway that is no loopback name. */
const ELSEWHERE = 'portal.test';

let browser;
before(async () => {
  await define();
  browser = await launch([`--host-resolver-rules=MAP ${ELSEWHERE} ${new URL(ADDRESS).hostname}`]);
});
afterEach(() => closePages(browser));
after(() => browser?.close());

/** Where people sign in as well, the field for keys is folded. */
async function byKey(page) {
  await page.getByRole('button', { name: 'Sign in' }).first().waitFor();
  const folded = page.getByText('Use an API key');
  if (await folded.count()) await folded.click();
}

test('a wrong key is refused in words, a right one lets in, and leaving forgets it', async () => {
  const { page } = await open(browser, { key: null });
  await byKey(page);
  await page.getByLabel('API key', { exact: true }).fill('key-of-nobody');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').filter({ hasText: 'does not know this key' }).waitFor();
  await page.getByLabel('API key', { exact: true }).fill(AURORA);
  await page.keyboard.press('Enter');
  await page.waitForURL('**/cmp_aurora');
  await page.getByRole('button', { name: 'aurora' }).click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByRole('button', { name: 'Sign in' }).first().waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.getItem('trunkline-key')), null);
});

for (const address of [`/?key=${AURORA}`, `/#key=${AURORA}`]) {
  test(`${address} signs in, and no key stays in the address`, async () => {
    const { page, context } = await open(browser, { key: null, at: address });
    await page.waitForURL('**/cmp_aurora');
    assert.equal(await page.evaluate(() => location.href.includes('key')), false);
    await context.close();
  });

  test(`${address} on another host asks first, and sends the key only after a yes`, async () => {
    const url = new URL(address, ADDRESS);
    url.hostname = ELSEWHERE;
    const sent = [];
    const prepare = (page) => page.on('request', (request) => sent.push(request.headers().authorization));
    const { page, context } = await open(browser, { key: null, at: url.href, prepare });
    await page.getByRole('heading', { name: 'Sign in with the key in this link?' }).waitFor();
    assert.doesNotMatch(page.url(), /key/);
    await page.getByRole('button', { name: 'Ignore the key' }).click();
    await page.getByLabel('Password').waitFor();
    assert.deepEqual(sent.filter(Boolean), []);
    await page.goto('about:blank');
    await page.goto(url.href);
    await page.getByRole('button', { name: 'Sign in with this key' }).click();
    await page.waitForURL('**/cmp_aurora');
    await context.close();
  });
}

test('a reader is offered neither recordings, disputes nor exports, and a manager is', async () => {
  const { contacts } = await aurora('contacts?outcome=answered&queueId=que_aurora-bookings');
  const { invoice } = await lastInvoice();
  const offers = [
    [`calls/${contacts.find((it) => it.sipCallId).contactId}`, 'Recording began', 'Listen'],
    [`invoices/${invoice.invoiceId}`, 'Before VAT', 'Dispute this line'],
    ['exports', 'Scheduled reports', 'Export'],
  ];
  for (const [login, count] of [
    ['rolf@aurora.example', 0],
    ['ines@aurora.example', 1],
  ]) {
    const { page, context } = await openAs(browser, login, '/cmp_aurora/disputes');
    await page.getByRole('link', { name: 'Overview' }).waitFor();
    for (const [at, loaded, button] of offers) {
      await page.goto(`/cmp_aurora/${at}`);
      await page.getByText(loaded, { exact: true }).first().waitFor();
      assert.equal(await page.getByRole('button', { name: button, exact: true }).count(), count, `${login}: ${button}`);
    }
    await context.close();
  }
});

test('another client’s pages are not found, whether there is such a client or not', async () => {
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora' });
  for (const at of [
    '/cmp_borealis',
    '/cmp_nobody/calls',
    '/cmp_borealis/invoices/running',
    '/cmp_aurora/calls/ctc_nobody',
    '/floor',
    '/intraday',
    '/queues/que_borealis-claims',
    '/admin/configuration',
    '/admin/keys',
    '/admin/audit',
  ]) {
    await page.goto(at);
    await page.getByRole('heading', { name: 'Nothing is here' }).waitFor();
    assert.doesNotMatch(await page.locator('body').textContent(), /Versicherung/);
  }
});

test('a session that has ended says so, and the next one goes on at the same address', async () => {
  const link = async () => (await ask('/session/links', { body: { login: 'ines@aurora.example' } })).link;
  const { page } = await open(browser, {
    key: null,
    at: `/cmp_aurora/calls?outcome=abandoned#link=${await link()}`,
  });
  await page.getByRole('heading', { level: 1, name: /(calls|contacts?)$/i }).waitFor();
  // As when the person signs out in another window.
  await page.request.delete('/session', { headers: { 'x-trunkline-portal': '1' } });
  await page.getByRole('alert').filter({ hasText: 'Your session has ended' }).waitFor();
  assert.match(page.url(), /\/cmp_aurora\/calls\?outcome=abandoned$/);
  await byKey(page);
  await page.getByLabel('API key', { exact: true }).fill(AURORA);
  await page.keyboard.press('Enter');
  await page.getByRole('combobox', { name: 'Outcome' }).waitFor();
  assert.match(page.url(), /outcome=abandoned$/);
});

test('names stay text', async () => {
  const { page, troubles } = await open(browser, { key: OPERATOR, at: `/${COMPANY}` });
  await page.locator('.now .figures').waitFor();
  assert.match(await page.getByLabel('Client').textContent(), /<img src=x/);
  await page.goto(`/queues/${QUEUE}`);
  await page.getByRole('heading', { name: FORMULA }).waitFor();
  await page.goto(`/${COMPANY}/wall`);
  await page.getByRole('heading', { name: MARKUP }).waitFor();
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(troubles, []);
});

test('a client whose first call is still to come reads so on every page', async () => {
  const { page, troubles } = await open(browser, { key: OPERATOR, at: `/${QUIET}` });
  for (const [at, said] of [
    ['', 'No contacts today yet'],
    ['/live', 'No contact is waiting.'],
    ['/reports', 'No contacts in this period.'],
    ['/calls', 'No contacts yet.'],
    ['/invoices', 'Nothing is charged yet.'],
    ['/agreement', 'No contract is in force on this day.'],
  ]) {
    await page.goto(`/${QUIET}${at}`);
    await page.getByText(said).first().waitFor();
  }
  assert.deepEqual(troubles, []);
});

test('a service that is away is said in its place, with the time of what still stands there', async () => {
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora' });
  const today = page.getByRole('heading', { name: /^Today: .* contact/ });
  const calls = await today.textContent();
  const away = {
    type: 'about:blank',
    title: '',
    status: 503,
    detail: 'reporting does not answer now',
    reason: 'UNAVAILABLE',
  };
  const json = JSON.stringify(away);
  await page.route(/\/report\?/, (route) =>
    route.fulfill({ status: 503, contentType: 'application/problem+json', body: json }),
  );
  await page
    .getByText(/reporting does not answer now\. These are of \d\d:\d\d:\d\d/)
    .first()
    .waitFor();
  assert.equal(await today.textContent(), calls);
  await page.locator('aside .sum').waitFor();
  await page.unrouteAll();
  await page.getByText('does not answer').first().waitFor({ state: 'detached' });
});

test('no page says “none” or shows a zero when its requests fail', async () => {
  const { invoice } = await lastInvoice();
  const { contacts } = await aurora('contacts?pageSize=1');
  const pages = [
    '',
    'live',
    'wall',
    'reports',
    'calls',
    `calls/${contacts[0].contactId}`,
    'invoices',
    `invoices/${invoice.month}`,
    'disputes',
    'exports',
    'agreement',
  ];
  const prepare = (page) => timeOut(page, /\/v1\//);
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora', prepare });
  for (const at of pages) {
    await page.goto(`/cmp_aurora/${at}`);
    await page.getByText('Not known now: billing did not answer in time.').first().waitFor();
    const text = (await page.locator('main, aside').allInnerTexts()).join('\n');
    assert.doesNotMatch(text, /\b(No|None|Nothing|Nobody)\b|(^|\s|€)0(\.0+%?|:00)?(\s|$)/, at);
  }
});
