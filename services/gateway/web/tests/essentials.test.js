// What a client relies on most: the keyboard, today's counts and the live page.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { aurora, followCounts, number } from './figures.js';
import { ask, AURORA, closePages, launch, open } from './portal.js';
import { closeTask, COMPANY, define, openTask } from './scene.js';

let browser;
before(async () => {
  await define();
  browser = await launch();
});
afterEach(() => closePages(browser));
after(() => browser?.close());

test('from the overview to the recording of a call by keyboard alone', async () => {
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora' });
  await page.locator('h1').waitFor();
  const focused = () => page.evaluate(() => document.activeElement?.textContent ?? '');
  for (let pressed = 0; (await focused()) !== 'Calls'; pressed++) {
    assert.ok(pressed < 30, 'the calls are not reached');
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
  // The overview stays until the next page is there, and has rows of its own.
  const rows = page.locator('tbody a[data-row]');
  await rows.nth(1).waitFor();
  const recorded = '/v1/companies/cmp_aurora/contacts?outcome=answered&queueId=que_aurora-bookings';
  // The imported history has no recordings; the demo's real calls have a SIP Call-ID.
  const { contactId } = (await ask(recorded)).contacts.find((it) => it.sipCallId);
  const address = () => page.evaluate(() => document.activeElement?.getAttribute('href') ?? '');
  for (let pressed = 0; !(await address()).endsWith(contactId); pressed++) {
    assert.ok(pressed < 200, `the row of ${contactId} is not reached`);
    await page.keyboard.press('j');
  }
  const call = await address();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'What happened' }).waitFor();
  await page.getByText('Call arrived').waitFor();
  for (let pressed = 0; (await focused()) !== 'Listen'; pressed++) {
    assert.ok(pressed < 40, 'the recording is not reached');
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
  const player = page.locator('audio');
  await player.waitFor();
  await page.waitForFunction(() => document.querySelector('audio').currentTime > 0.2);
  await page.getByText('Above: the customer.').waitFor();
  const audit = JSON.stringify(await ask('/v1/audit'));
  assert.ok(audit.includes('recording_heard'), 'that somebody listened is written down');
  // A call is found by its id as well.
  await page.keyboard.press('/');
  await page.keyboard.type(contactId);
  await page.keyboard.press('Enter');
  await page.waitForURL(`**${call}`);
});

test('the overview counts what the interface counts, and each figure opens as many calls', async () => {
  const { timeZone } = await aurora('terms');
  const { total } = await aurora(`report?period=${new Intl.DateTimeFormat('sv', { timeZone }).format(Date.now())}`);
  const inTime = total.metrics.find((it) => it.variant === 'genesys').numerator;
  const { page, troubles } = await open(browser, { key: AURORA, at: '/cmp_aurora' });
  await page.getByRole('heading', { name: `Today: ${number(total.enteredCount)} contact` }).waitFor();
  await page.locator('.key span', { hasText: `${number(inTime)} answered in time` }).waitFor();
  await page.locator('.key span', { hasText: `${number(total.abandonedCount)} abandoned` }).waitFor();
  await page.getByRole('table', { name: 'Today by queue' }).waitFor();
  const count = await followCounts(page);
  assert.ok(count >= 4, `only ${count} figures open their calls`);
  assert.deepEqual(troubles, []);
});

test('a contact is on the live page within a second', async () => {
  const { page } = await open(browser, { at: `/${COMPANY}/live` });
  const waiting = await page.locator('.figures div', { hasText: 'waiting' }).locator('dd').elementHandle();
  const shows = (text) => page.waitForFunction(([element, wanted]) => element.textContent === wanted, [waiting, text]);
  // On a busy machine some are late, because nothing has its turn. What asked once in a while would never be in time.
  const took = [];
  while (Math.min(...took) > 1000) {
    assert.ok(took.length < 8, `it took ${took.join(', ')} ms`);
    await shows('0');
    const begun = Date.now();
    const contact = await openTask();
    await shows('1');
    took.push(Date.now() - begun);
    await closeTask(contact);
  }
  await shows('0');
});
