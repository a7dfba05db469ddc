// Aurora's issued invoice for last month: its lines, its credit, its items, a dispute and the reconciliation.
import type { Api } from './support/api';
import { expectAccessible } from './support/axe';
import { AURORA, euros, lastInvoice, number } from './support/figures';
import { expect, test } from './support/fixtures';
import { timeOut } from './support/outage';

const addressOf = (invoice: { invoiceId: string }, line: { lineId: string }) =>
  `/cmp_aurora/invoices/${invoice.invoiceId}?line=${encodeURIComponent(line.lineId)}`;

/** The line with the most items, and the first of them. */
async function longestLine(api: Api) {
  const { invoice } = await lastInvoice(api);
  const line = invoice.lines.toSorted((one, other) => Number(other.itemCount) - Number(one.itemCount))[0]!;
  const query = { ...AURORA, month: invoice.month, lineId: line.lineId, pageSize: 200 };
  const { items } = await api.get('/v1/companies/{company_id}/items', query);
  return { invoice, line, items, at: addressOf(invoice, line) };
}

/** The first number in a text, with its sign. */
const figure = (text: string) => Number(/[\d,.]+/.exec(text)?.[0].replaceAll(',', '')) * (/^[-−]/.test(text) ? -1 : 1);

/** Multiplies as a reader would: “43 min 0.5 s × €0.725 per minute”, “-10% × €1,353.80”. */
function product(formula: string): number {
  const [quantity = '', price = ''] = formula.split(' × ');
  const part = (unit: string) => figure(new RegExp(`[\\d,.]+ ${unit}`).exec(quantity)?.[0] ?? '0');
  if (price.endsWith('per minute')) return (part('min') + part('s') / 60) * figure(price);
  return (figure(quantity) / (quantity.endsWith('%') ? 100 : 1)) * figure(price);
}

test('each line has its own name, and quantity × price as shown is its amount', async ({ cluster, signIn }) => {
  const { invoice } = await lastInvoice(cluster);
  const page = await signIn('reader', '/cmp_aurora/invoices');
  await page.getByRole('link', { name: invoice.number }).click();
  const lines = page.locator('.bill .lines li');
  await lines.first().waitFor();
  const shown = await lines.evaluateAll((found) =>
    found.map((line) => [...line.querySelectorAll('a span, .formula')].map((it) => it.textContent ?? '')),
  );
  expect(shown.map((it) => it.slice(0, 2))).toEqual(invoice.lines.map((it) => [it.name, euros(it.amountMicros)]));
  expect(new Set(shown.map(([name]) => name)).size).toBe(shown.length);
  for (const [, amount = '', formula = ''] of shown) {
    expect(Math.abs(product(formula) - figure(amount)), `${formula} is ${amount}`).toBeLessThan(0.005001);
  }
  await expect(page.locator('.bill .sums dd')).toHaveText(
    [invoice.netMicros, invoice.taxMicros, invoice.totalMicros].map(euros),
  );
  await expect(page.getByRole('button', { name: 'Dispute this line' }), 'a reader disputes nothing').toHaveCount(0);
});

test('a credit shows the measured level, the target, the rate and the cap', async ({ cluster, signIn }) => {
  const { invoice } = await lastInvoice(cluster);
  const line = invoice.lines.find((it) => it.kind === 'INVOICE_LINE_KIND_CREDIT')!;
  const { measuredBasisPoints, targetBasisPoints, pointBasisPoints, limitBasisPoints } = line.details!.serviceCredit!;
  const page = await signIn('manager', addressOf(invoice, line));
  const shares = [measuredBasisPoints, targetBasisPoints, pointBasisPoints, limitBasisPoints];
  await expect(page.locator('.credit dd')).toHaveText([
    ...shares.map((it) => `${it / 100}%`),
    euros(line.details?.baseMicros),
  ]);
});

test('a line of thousands of items comes page by page, and an item draws the seconds that count', async ({
  cluster,
  signIn,
}) => {
  const { invoice, at } = await longestLine(cluster);
  const page = await signIn('manager', at);
  let more = false;
  page.on('response', (response) => (more ||= /\/items\?.*pageToken=[^&]/.test(response.url())));
  const rows = page.locator('.items tbody a');
  await rows.first().waitFor();
  await expect(page.getByRole('button', { name: 'Dispute this line' })).toBeVisible();
  await expect.poll(() => page.mouse.wheel(0, 40_000).then(() => more), { intervals: [100] }).toBe(true);
  expect(await page.locator('.items tbody tr').count()).toBeLessThanOrEqual(300);
  await rows.last().click();
  await page.waitForURL(/item=/);
  await page.reload();
  await page.getByText('charge begins').waitFor();
  const itemId = new URL(page.url()).searchParams.get('item') ?? '';
  const item = (await cluster.get('/v1/companies/{company_id}/items', { ...AURORA, month: invoice.month, itemId }))
    .items[0]!;
  // One cell is a second, and each counted span may begin and end within a cell.
  const cells = (await page.locator('path.second-charged').getAttribute('d'))!.split('M').length - 1;
  expect(Math.abs(cells - Number(item.measuredMs) / 1000)).toBeLessThanOrEqual(item.breakdown!.counted.length);
  await page.getByText('Counted: talk and hold').waitFor();
  await page.getByText('Wrap-up, not counted').waitFor();
});

test('a contact of last month has its cost, and does not claim to be free when billing times out', async ({
  cluster,
  signIn,
}) => {
  const { line, items } = await longestLine(cluster);
  const page = await signIn('manager', `/cmp_aurora/calls/${items[0]?.contactId}`);
  await page.getByRole('link', { name: line.name, exact: true }).waitFor();
  await timeOut(page, /\/items\?/);
  await page.reload();
  await page.getByText('The cost is not known now: billing did not answer in time.').waitFor();
  await expect(page.locator('main')).not.toContainText(/No charge|not counted/);
});

test('a call is disputed, the operator credits a part, and a second claim is withdrawn', async ({
  cluster,
  signIn,
}) => {
  const { items, at } = await longestLine(cluster);
  const disputes = async () => (await cluster.get('/v1/companies/{company_id}/disputes', AURORA)).disputes;
  const taken = new Set((await disputes()).map((it) => it.contactId));
  const [first, second] = items.filter((it) => Number(it.billedMs) >= 60_000 && !taken.has(it.contactId));
  const page = await signIn('manager', `${at}&item=${first?.itemId}`);
  const dispute = async (claim: string, amount: string) => {
    await page.getByRole('button', { name: 'Dispute this call' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('What is wrong?').fill(claim);
    await dialog.getByLabel(/Amount disputed/).fill(amount);
    await dialog.getByRole('button', { name: 'Dispute this call' }).click();
    await page.locator('.said', { hasText: claim }).waitFor();
  };
  await dispute('<b>This</b> was a test call', '0,40');
  await page.getByRole('heading', { level: 1, name: '€0.40 disputed' }).waitFor();
  await expectAccessible(page);

  const operator = await signIn('administrator', new URL(page.url()).pathname);
  await operator.getByRole('button', { name: 'Answer' }).click();
  const answer = operator.getByRole('dialog');
  await answer.getByLabel('Amount to credit').fill('0.2');
  await answer.getByLabel('Answer', { exact: true }).fill('Half of it was a test.');
  await answer.getByRole('button', { name: 'Answer' }).click();
  await operator.getByRole('heading', { level: 1, name: '€0.20 of €0.40 credited' }).waitFor();
  await operator.getByRole('link', { name: 'The credit note' }).click();
  await operator.getByRole('heading', { level: 1, name: /^Credit note for / }).waitFor();

  await page.goto(`${at}&item=${second?.itemId}`);
  await dispute('This one too', '');
  await page.getByRole('button', { name: 'Withdraw' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Withdraw' }).click();
  await page.getByRole('heading', { level: 1, name: /^Claim of .* withdrawn$/ }).waitFor();
  await page.getByRole('link', { name: 'Disputes' }).click();
  await page.getByText('€0.20 of €0.40 credited').first().waitFor();
  await expect(page.locator('tbody tr')).toHaveCount((await disputes()).length);
});

/** `−1:04:06.250` in milliseconds, or `+1,204` as a number. */
function signedQuantity(text: string): number {
  const parts = text.replaceAll(/[^\d:.]/g, '').split(':');
  const size = parts.reduce((sum, part) => sum * 60 + Number(part), 0) * (parts.length > 1 ? 1000 : 1);
  return Math.round(size) * (text.startsWith('−') ? -1 : 1);
}

test('last month reconciles for every client, from the totals of its report', async ({ cluster }) => {
  const { month } = (await lastInvoice(cluster)).invoice;
  for (const company_id of ['cmp_aurora', 'cmp_borealis', 'cmp_cygnus']) {
    const statement = await cluster.get('/v1/companies/{company_id}/reconciliation', { company_id, month });
    const { entries } = await cluster.get('/v1/companies/{company_id}/reconciliation/contacts', { company_id, month });
    expect([statement.unexplainedCount, entries], company_id).toEqual(['0', []]);
    const { total } = await cluster.get('/v1/companies/{company_id}/report', { company_id, period: month });
    const [handled, ...times] = statement.report;
    expect([String(handled?.pieceCount), ...times.slice(0, 3).map((it) => it.durationMs)]).toEqual([
      total?.handledCount,
      total?.talkMs,
      total?.holdMs,
      total?.wrapUpMs,
    ]);
  }
});

test('the rows add up as shown, and lead to their contacts', async ({ cluster, signIn }) => {
  const { invoice, from, to } = await lastInvoice(cluster);
  const page = await signIn('reader', `/cmp_aurora/reports?from=${from}&to=${to}`);
  await page.getByRole('link', { name: 'From report to invoice' }).click();
  await page.getByText('Report and invoice agree: nothing is unexplained.').waitFor();
  const tables = await page
    .locator('table.steps')
    .evaluateAll((found) =>
      found.map((table) => [...table.querySelectorAll('tbody td:last-child')].map((it) => it.textContent ?? '')),
    );
  expect(tables.length).toBeGreaterThan(0);
  for (const column of tables.map((cells) => cells.map(signedQuantity))) {
    expect(column.slice(0, -1).reduce((sum, it) => sum + it, 0)).toBe(column.at(-1));
  }
  const amounts = await page.locator('.charges .money').allTextContents();
  expect(amounts.toSorted()).toEqual(invoice.lines.map((it) => euros(it.amountMicros)).toSorted());
  await expect(page.locator('.items .sums dd')).toHaveText(euros(invoice.netMicros));

  await expect(page.locator('.bill')).toContainText(invoice.number);

  await page.getByRole('link', { name: 'The invoice' }).click();
  await page.getByRole('link', { name: 'From report to invoice' }).click();
  await page.getByRole('link', { name: 'Hold', exact: true }).click();
  const query = { ...AURORA, month: invoice.month, row: 'report/hold' };
  const { entries, totalCount } = await cluster.get('/v1/companies/{company_id}/reconciliation/contacts', query);
  await expect(page.locator('.item tfoot')).toContainText(number(totalCount));
  await page.locator('.item tbody a').first().click();
  await page.waitForURL(new RegExp(`/calls/${entries[0]?.contactId}`));
});
