// Aurora's issued invoice for last month: its lines, its credit, its items and a dispute.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { aurora, euros, lastInvoice, timeOut } from './figures.js';
import { AURORA, closePages, launch, open } from './portal.js';
import { sound } from './sound.js';

let browser;
let invoice;
before(async () => {
  [browser, { invoice }] = await Promise.all([launch(), lastInvoice()]);
});
afterEach(() => closePages(browser));
after(() => browser?.close());

const visit = (at) => open(browser, { key: AURORA, at: `/cmp_aurora${at}` });
const addressOf = (line) => `/invoices/${invoice.invoiceId}?line=${encodeURIComponent(line.lineId)}`;
const itemsOf = async (line, count) =>
  (await aurora(`items?month=${invoice.month}&lineId=${encodeURIComponent(line.lineId)}&pageSize=${count}`)).items;
const longest = () => invoice.lines.toSorted((one, other) => other.itemCount - one.itemCount)[0];

/** The first number in a text, with its sign. */
const figure = (text) => Number(/[\d,.]+/.exec(text)[0].replaceAll(',', '')) * (/^[-−]/.test(text) ? -1 : 1);

/** Multiplies as a reader would: “43 min 0.5 s × €0.725 per minute”, “-10% × €1,353.80”. */
function product(formula) {
  const [quantity, price] = formula.split(' × ');
  const part = (unit) => figure(new RegExp(`[\\d,.]+ ${unit}`).exec(quantity)?.[0] ?? '0');
  if (price.endsWith('per minute')) return (part('min') + part('s') / 60) * figure(price);
  return (figure(quantity) / (quantity.endsWith('%') ? 100 : 1)) * figure(price);
}

test('each line has its own name, and quantity × price as shown is its amount', async () => {
  const { page, troubles } = await visit('/invoices');
  await page.getByRole('complementary', { name: 'The running month' }).getByText('so far, before VAT').waitFor();
  await page.getByRole('link', { name: invoice.number }).click();
  const lines = page.locator('.bill .lines li');
  await lines.first().waitFor();
  const shown = await lines.evaluateAll((found) =>
    found.map((line) => [...line.querySelectorAll('a span, .formula')].map((it) => it.textContent)),
  );
  assert.deepEqual(
    shown.map(([name, amount]) => [name, amount]),
    invoice.lines.map((it) => [it.name, euros(it.amountMicros)]),
  );
  assert.equal(new Set(shown.map(([name]) => name)).size, shown.length);
  for (const [, amount, formula] of shown) {
    assert.ok(Math.abs(product(formula) - figure(amount)) < 0.005001, `${formula} is not ${amount}`);
  }
  const sums = await page.locator('.bill .sums dd').allTextContents();
  assert.deepEqual(sums, [invoice.netMicros, invoice.taxMicros, invoice.totalMicros].map(euros));
  assert.deepEqual(troubles, []);
});

test('a credit shows the measured level, the target, the rate and the cap', async () => {
  const line = invoice.lines.find((it) => it.kind === 'INVOICE_LINE_KIND_CREDIT');
  const { measuredBasisPoints, targetBasisPoints, pointBasisPoints, limitBasisPoints } = line.details.serviceCredit;
  const { page } = await visit(addressOf(line));
  await page.getByText('Measured level').waitFor();
  const shares = [measuredBasisPoints, targetBasisPoints, pointBasisPoints, limitBasisPoints];
  assert.deepEqual(await page.locator('.credit dd').allTextContents(), [
    ...shares.map((it) => `${it / 100}%`),
    euros(line.details.baseMicros),
  ]);
});

test('a line of thousands of items comes page by page, and an item draws the seconds that its price counts', async () => {
  const { page, troubles } = await visit(addressOf(longest()));
  let more = false;
  page.on('response', (response) => (more ||= /\/items\?.*pageToken=[^&]/.test(response.url())));
  const rows = page.locator('.items tbody a');
  await rows.first().waitFor();
  for (let turns = 0; turns < 2000; turns++) {
    if (more) break;
    assert.ok((await page.locator('.items tbody tr').count()) <= 300, 'rows out of sight are drawn');
    await page.mouse.wheel(0, 40_000);
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(done)));
  }
  assert.ok(more, 'the second page is not asked for');
  await rows.last().click();
  await page.waitForURL(/item=/);
  await page.reload();
  await page.getByText('charge begins').waitFor();
  const itemId = new URL(page.url()).searchParams.get('item');
  const [item] = (await aurora(`items?month=${invoice.month}&itemId=${itemId}`)).items;
  // One cell is a second, and each counted span may begin and end within a cell.
  const cells = (await page.locator('path.second-charged').getAttribute('d')).split('M').length - 1;
  assert.ok(Math.abs(cells - item.measuredMs / 1000) <= item.breakdown.counted.length, `${cells} cells`);
  await page.getByText('Counted: talk and hold').waitFor();
  await page.getByText('Wrap-up, not counted').waitFor();
  assert.deepEqual(troubles, []);
});

test('a contact of last month has its cost, and does not claim to be free when billing times out', async () => {
  const [item] = await itemsOf(longest(), 1);
  const { page } = await visit(`/calls/${item.contactId}`);
  await page.getByRole('link', { name: longest().name, exact: true }).waitFor();
  await timeOut(page, /\/items\?/);
  await page.reload();
  await page.getByText('The cost is not known now: billing did not answer in time.').waitFor();
  assert.doesNotMatch(await page.locator('main').textContent(), /No charge|not counted/);
});

test('a call is disputed, the operator credits a part, and a second claim is withdrawn', async () => {
  const line = longest();
  const taken = new Set((await aurora('disputes')).disputes.map((it) => it.contactId));
  const [first, second] = (await itemsOf(line, 200)).filter((it) => it.billedMs >= 60_000 && !taken.has(it.contactId));
  const { page, troubles } = await visit('/disputes');
  const dispute = async (item, claim, amount) => {
    await page.goto(`/cmp_aurora${addressOf(line)}&item=${item.itemId}`);
    await page.getByRole('button', { name: 'Dispute this call' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('What is wrong?').fill(claim);
    await dialog.getByLabel(/Amount disputed/).fill(amount);
    await dialog.getByRole('button', { name: 'Dispute this call' }).click();
    await page.locator('.said', { hasText: claim }).waitFor();
  };
  await dispute(first, '<b>This</b> was a test call', '0,40');
  await page.getByRole('heading', { level: 1, name: '€0.40 disputed' }).waitFor();
  await sound(page);

  const operator = await open(browser, { at: new URL(page.url()).pathname });
  await operator.page.getByRole('button', { name: 'Answer' }).click();
  const answer = operator.page.getByRole('dialog');
  await answer.getByLabel('Amount to credit').fill('0.2');
  await answer.getByLabel('Answer', { exact: true }).fill('Half of it was a test.');
  await answer.getByRole('button', { name: 'Answer' }).click();
  await operator.page.getByRole('heading', { level: 1, name: '€0.20 of €0.40 credited' }).waitFor();
  await operator.page.getByRole('link', { name: 'The credit note' }).click();
  await operator.page.getByRole('heading', { level: 1, name: /^Credit note for / }).waitFor();
  await operator.context.close();

  await dispute(second, 'This one too', '');
  await page.getByRole('button', { name: 'Withdraw' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Withdraw' }).click();
  await page.getByRole('heading', { level: 1, name: /^Claim of .* withdrawn$/ }).waitFor();
  await page.getByRole('link', { name: 'Disputes' }).click();
  await page.getByText('€0.20 of €0.40 credited').first().waitFor();
  assert.equal(await page.locator('tbody tr').count(), (await aurora('disputes')).disputes.length);
  assert.deepEqual(troubles, []);
});
