// Each page in both languages, themes and widths: no error, no breach of the content policy, no finding of axe, nothing cut off.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { aurora, lastInvoice } from './figures.js';
import { AURORA, launch, open, OPERATOR } from './portal.js';
import { sound, WIDTHS } from './sound.js';

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser?.close());

async function pages() {
  const { invoice, to } = await lastInvoice();
  const { items } = await aurora(`items?month=${invoice.month}&pageSize=1`);
  const [{ contactId, lineId, itemId }] = items;
  const [{ disputeId }] = (await aurora('disputes')).disputes;
  return [
    ['sign-in', null, '/'],
    ['overview', AURORA, '/cmp_aurora'],
    ['live', AURORA, '/cmp_aurora/live'],
    ['reports', AURORA, '/cmp_aurora/reports'],
    ['calls', AURORA, `/cmp_aurora/calls?from=${to}&to=${to}&outcome=abandoned`],
    ['a call', AURORA, `/cmp_aurora/calls/${contactId}`],
    ['invoice', AURORA, `/cmp_aurora/invoices/${invoice.month}?line=${encodeURIComponent(lineId)}&item=${itemId}`],
    ['invoices', AURORA, '/cmp_aurora/invoices'],
    ['disputes', AURORA, '/cmp_aurora/disputes'],
    ['a dispute', AURORA, `/cmp_aurora/disputes/${disputeId}`],
    ['exports', AURORA, '/cmp_aurora/exports'],
    ['agreement', AURORA, '/cmp_aurora/agreement'],
    ['wall', AURORA, '/cmp_aurora/wall'],
    ['nothing', AURORA, '/cmp_borealis/calls'],
    ['floor', OPERATOR, '/floor'],
    ['queue', OPERATOR, '/queues/que_aurora-bookings'],
    ['intraday', OPERATOR, '/intraday'],
    ['desk', OPERATOR, '/desk?agent=agt_hugo'],
    ['configuration', OPERATOR, '/admin/configuration'],
    ['people and keys', OPERATOR, '/admin/keys'],
    ['audit', OPERATOR, '/admin/audit'],
    ['billing', OPERATOR, '/admin/billing'],
    ['margin', OPERATOR, '/margin'],
    ['invitation', null, '/welcome#pass-nobody'],
    ['a calendar', AURORA, '/cmp_aurora/reports', '.range button'],
    ['a dialog', OPERATOR, '/admin/keys', '.heading button'],
  ];
}

/** Makes the page count its open requests, streams apart, and note when the last one ended. */
const countRequests = (page) =>
  page.addInitScript(() => {
    const { fetch } = globalThis;
    const requests = (globalThis.requests = { open: 0, endedAt: 0 });
    globalThis.fetch = (...of) => {
      requests.open++;
      return fetch(...of).finally(() =>
        Object.assign(requests, { open: requests.open - 1, endedAt: performance.now() }),
      );
    };
  });

/** An empty page passes every check, so this waits until no answer has led to a further request. */
async function loaded(page) {
  await page.locator('h1').first().waitFor();
  await page.waitForFunction(
    () => globalThis.requests.open === 0 && performance.now() - globalThis.requests.endedAt > 200,
  );
}

/** Where axe looks. Two views cover both languages, themes and widths. */
const VIEWS = { en: { width: 390, colorScheme: 'light' }, ru: { width: 1440, colorScheme: 'dark' } };

for (const language of Object.keys(VIEWS)) {
  test(`every page in ${language}`, async (t) => {
    const headings = new Set();
    // One tab a key, as a person has it.
    const tabs = new Map();
    for (const [name, key, at, opener] of await pages()) {
      await t.test(name, async () => {
        if (!tabs.has(key)) tabs.set(key, await open(browser, { key, language, prepare: countRequests }));
        const { page, troubles } = tabs.get(key);
        await page.setViewportSize({ width: WIDTHS[0], height: 900 });
        await page.goto(at);
        await loaded(page);
        headings.add(await page.locator('h1').first().textContent());
        if (opener) {
          await page.locator(opener).first().click();
          await page.getByRole('dialog').waitFor();
        }
        await sound(page, VIEWS[language]);
        if (key === AURORA)
          assert.doesNotMatch(await page.locator('body').innerText(), /\b(agt|que|cmp|ctr)_|undefined|NaN/);
        assert.equal(await page.getAttribute('html', 'lang'), language);
        assert.deepEqual(troubles, []);
      });
    }
    for (const { context } of tabs.values()) await context.close();
    // Names are the same in every language.
    const said = [...headings].filter((heading) => !/^(Trunkline|Aurora)/.test(heading));
    const other = said.filter((heading) => /[а-яё]/i.test(heading) !== (language === 'ru'));
    assert.deepEqual(other, []);
  });
}
