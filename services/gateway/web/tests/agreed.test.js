// Terms, reports and the agreement of the demo's client Aurora, against what the API says of its weeks of history.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { aurora, followCounts, lastInvoice, listOf, number } from './figures.js';
import { AURORA, closePages, launch, open } from './portal.js';

let browser;
let last;
before(async () => {
  [browser, last] = await Promise.all([launch(), lastInvoice()]);
});
afterEach(() => closePages(browser));
after(() => browser?.close());

const visit = (at) => open(browser, { key: AURORA, at: `/cmp_aurora${at}` });
const WORDS = ['none', 'one', 'two'];

test('each month has its own verdict, and a daily term is judged on every day', async () => {
  const { page, troubles } = await visit('');
  let missedDays = 0;
  for (const [period, verb] of [
    ['', 'keeps'],
    [last.invoice.month, 'kept'],
  ]) {
    if (period) await page.getByRole('link', { name: 'The month before' }).click();
    const { terms } = await aurora(`terms?period=${period}`);
    const judged = terms.filter((it) => it.verdict !== 'open');
    const kept = judged.filter((it) => it.verdict === 'kept').length;
    const verdict = kept === judged.length ? '(all|both|the agreed)' : `${WORDS[kept]} of`;
    await page.getByRole('heading', { level: 1, name: new RegExp(` ${verb} ${verdict} `) }).waitFor();
    const daily = terms.find((it) => it.period === 'day');
    if (daily.periodCount > 1 && daily.missedPeriodCount > 0) {
      const row = page.getByRole('row', { name: /^Speed of answer/ });
      await row.getByText(`missed on ${daily.missedPeriodCount} of ${daily.periodCount} days`).waitFor();
      const day = daily.periods.toSorted((one, other) => other.value.valueMs - one.value.valueMs)[0].label;
      await row.locator(`a[href$="/reports?from=${day}&to=${day}"]`).waitFor();
      missedDays += daily.missedPeriodCount;
    }
  }
  assert.ok(missedDays > 0, 'the demo has no missed day');
  await page.getByRole('img', { name: /Service level of each day/ }).waitFor();
  await page.getByRole('link', { name: /^See the worst day/ }).click();
  await page.getByRole('columnheader', { name: 'Hour' }).waitFor();
  assert.deepEqual(troubles, []);
});

test('a term names the short abandons that it excludes, and opens only the contacts that it counts', async () => {
  const term = (await aurora(`terms?period=${last.invoice.month}`)).terms.find((it) => it.metric === 'abandonment');
  const { page } = await visit(`?month=${last.invoice.month}`);
  const row = page.getByRole('row', { name: /^Abandon rate/ });
  await row.getByText(`Abandons under ${term.shortAbandonMs / 1000} s are excluded`).waitFor();
  await row.locator('td b a').click();
  await listOf(page, term.soFar.numerator).waitFor();
  await page.goBack();
  await row.getByRole('rowheader').getByRole('link').click();
  await listOf(page, term.shortAbandonCount).waitFor();
});

test('a report has the totals of the API, and each count opens as many contacts', async () => {
  const { total } = await aurora(`report?period=${last.invoice.month}`);
  const { page, troubles } = await visit(`/reports?from=${last.from}&to=${last.to}&step=queue`);
  await page.getByText(`${number(total.enteredCount)} contacts, `).waitFor();
  await page
    .getByRole('rowheader', { name: /The contract uses this definition/ })
    .first()
    .waitFor();
  const transfers = total.metrics.find((it) => it.metric === 'transfer_rate');
  const cells = await page.locator('tfoot td').allTextContents();
  const rate = new Intl.NumberFormat('en-GB', { style: 'percent', minimumFractionDigits: 1 });
  assert.deepEqual(cells.slice(-2), [
    rate.format(transfers.numerator / transfers.denominator),
    number(total.outboundCount),
  ]);
  // One day is counted faster than a month, and has as many kinds of figure.
  await page.goto(`/cmp_aurora/reports?from=${last.to}&to=${last.to}&step=queue`);
  await page.locator('.figures div', { hasText: 'Trip booked' }).getByRole('link').waitFor();
  const count = await followCounts(page);
  assert.ok(count >= 8, `only ${count} figures open their contacts`);
  assert.deepEqual(troubles, []);
});

test('a report by agent has the agents’ names, and an earlier state says what was corrected since', async () => {
  const [{ rows }, { names }] = await Promise.all([aurora(`report?period=${last.to}&by=agent`), aurora('names')]);
  const { page } = await visit(`/reports?from=${last.to}&to=${last.to}&step=agent`);
  const expected = rows.map(({ agentId }) => names.find((it) => it.id === agentId)?.name ?? 'Not answered by an agent');
  await page.getByRole('cell', { name: expected.at(-1), exact: true }).waitFor();
  const table = page.getByRole('table', { name: 'Reports' });
  assert.deepEqual(await table.locator('tbody td:first-child').allTextContents(), expected);
  await page.goto(`/cmp_aurora/reports?from=${last.from}&to=${last.to}`);
  await page.getByText(/Published on .*, revision \d/).waitFor();
  const asOf = page.getByLabel('As known on');
  await asOf.fill(await asOf.getAttribute('max'));
  await page.getByText('These figures still stand.').waitFor();
  const offered = number((await aurora(`report?period=${last.invoice.month}`)).total.enteredCount);
  await page.getByRole('row', { name: `Offered ${offered} ${offered}` }).waitFor();
});

test('the agreement shows every price, band, surcharge and credit of the contract', async () => {
  const { tariff } = (await aurora('contracts')).versions.at(-1);
  const { page, troubles } = await visit('/agreement');
  const rows = (name) => page.getByRole('table', { name }).getByRole('row');
  await rows('Prices').first().waitFor();
  const [price] = tariff.prices;
  const [shown, ...others] = await rows('Prices').allTextContents();
  assert.equal(others.length, tariff.prices.length - 1);
  assert.match(shown, /Counts talk and hold\./);
  assert.ok(shown.includes(`increments of ${price.steps.nextMs / 1000} s`), shown);
  for (const band of price.bands) {
    const text = `above ${number(band.aboveMs / 60_000)} min: €${band.price.amountMicros / 1e6} per minute`;
    assert.ok(shown.includes(text), `${text} is not in ${shown}`);
  }
  for (const { name, basisPoints } of tariff.surcharges) {
    await rows('Surcharges')
      .filter({ hasText: name })
      .getByText(`+${basisPoints / 100}%`)
      .waitFor();
  }
  const [{ term, pointBasisPoints, limitBasisPoints }] = tariff.credits;
  const credit = rows('Service credits').filter({ hasText: term });
  await credit.getByText(`−${pointBasisPoints / 100}% per point`).waitFor();
  await credit.getByText(`Capped at ${limitBasisPoints / 100}%.`).waitFor();
  assert.deepEqual(troubles, []);
});

test('a list that filters have emptied says which of them excludes most', async () => {
  const { page } = await visit(`/calls?from=${last.to}&to=${last.to}&longer=9000`);
  await page.getByText('No contact matches.').waitFor();
  await page.getByRole('button', { name: /contacts without the filter “Wait”/ }).click();
  await page.locator('tbody a').first().waitFor();
  assert.ok(page.url().endsWith(`?from=${last.to}&to=${last.to}`), page.url());
});

test('an export that is requested can be downloaded', async () => {
  const { page } = await visit(`/exports?from=${last.to}&to=${last.to}`);
  await page.getByLabel('Format').first().selectOption('csv');
  const created = page.waitForResponse((it) => it.request().method() === 'POST' && it.url().endsWith('/exports'));
  await page.getByRole('button', { name: 'Export', exact: true }).click();
  assert.equal((await created).status(), 200);
  const download = page.waitForEvent('download');
  await page
    .getByRole('button', { name: new RegExp(`${last.to}.*\\.csv$`) })
    .first()
    .click();
  const lines = Buffer.concat(await (await (await download).createReadStream()).toArray())
    .toString()
    .trim()
    .split('\n');
  const { fromMs, toMs } = await aurora(`report?period=${last.to}`);
  const { totalCount } = await aurora(`contacts?fromMs=${fromMs}&toMs=${toMs}&pageSize=1`);
  assert.equal(lines.length - 1, Number(totalCount));
});
