// The operator's billing page and the margin, for the demo's last month.
import { submit } from './support/dialog';
import { AURORA, lastInvoice } from './support/figures';
import { expect, test } from './support/fixtures';
import { timeOut } from './support/outage';
import { until } from './support/until';

const company_id = 'cmp_cygnus';

test('an invoice is marked as paid, credited, cancelled, previewed and issued again', async ({ cluster, signIn }) => {
  const documents = async () => (await cluster.get('/v1/companies/{company_id}/invoices', { company_id })).invoices;
  const standing = async () =>
    (await documents()).find((it) => it.kind === 'INVOICE_KIND_INVOICE' && it.state !== 'INVOICE_STATE_CANCELLED')!;
  const invoice = await standing();
  const { invoiceId } = invoice;
  const whole = await cluster.get('/v1/companies/{company_id}/invoices/{invoice_id}', {
    company_id,
    invoice_id: invoiceId,
  });
  const claim = {
    company_id,
    invoiceId,
    lineId: whole.invoice?.lines[0]?.lineId,
    claim: 'Too much',
    claimedMicros: '2000000',
  };
  const dispute_id = (await cluster.post('/v1/companies/{company_id}/disputes', claim)).dispute!.disputeId;
  const asked = new Set<string>();
  const page = await signIn('administrator', `/admin/billing?month=${invoice.month}`, {
    prepare: (it) => it.on('request', (request) => asked.add(new URL(request.url()).pathname)),
  });
  await page.getByRole('row', { name: /^Cygnus Energie SE .* Too much €2\.00$/ }).waitFor();
  expect([...asked].filter((it) => /^\/v1\/.*(billing|invoices|disputes)/.test(it))).toEqual(['/v1/billing/overview']);
  await cluster.post('/v1/companies/{company_id}/disputes/{dispute_id}:withdraw', { company_id, dispute_id });
  const row = page
    .getByRole('table', { name: 'Invoices and credit notes' })
    .getByRole('row', { name: new RegExp(`^${invoice.number}`) });
  await row.getByRole('button', { name: 'Mark as paid' }).click();
  await submit(page, 'Mark as paid', { 'Payment reference (optional)': 'Transfer 4711' });
  await expect(row).toContainText('paid on');
  expect(await standing()).toMatchObject({ paymentReference: 'Transfer 4711', outstandingMicros: '0' });
  await row.getByRole('button', { name: 'Mark as unpaid' }).click();
  await submit(page, 'Mark as unpaid');
  await expect(row).not.toContainText('paid on');

  await row.getByRole('button', { name: 'Credit' }).click();
  await page.getByRole('dialog').getByRole('option').first().waitFor({ state: 'attached' });
  await page.getByLabel('Amount before VAT').fill('1,50');
  await submit(page, 'Credit', { 'Reason, shown on the credit note': 'Goodwill' });
  expect((await documents())[0]).toMatchObject({
    correctsInvoiceId: invoiceId,
    netMicros: '1500000',
    reason: 'Goodwill',
  });

  await row.getByRole('button', { name: 'Cancel invoice' }).click();
  await submit(page, 'Cancel invoice', { 'Reason, shown on the credit note': 'Wrong address' });
  const listed = await signIn('administrator', `/${company_id}/invoices`);
  await expect(listed.getByRole('complementary').getByText('not issued yet, before VAT')).toBeVisible();
  await listed.close();
  await page.getByRole('button', { name: 'Issue invoice: Cygnus' }).click();
  const total = await page.getByRole('dialog').getByRole('definition').last().innerText();
  await submit(page, 'Issue invoice');
  const again = await standing();
  expect(again.number).not.toBe(invoice.number);
  await expect(page.getByRole('row', { name: new RegExp(`^${again.number}`) })).toContainText(total);

  await until('the audit log has the invoice', async () => {
    const { entries } = await cluster.get('/v1/audit', { action: 'invoice_issued', pageSize: 5 });
    return entries.some(({ entry }) => entry?.detail.includes(again.number));
  });
  await page.goto('/setup/audit?client=cmp_cygnus');
  for (const words of ['opened a dispute', 'issued a credit note', 'cancelled an invoice', 'issued an invoice']) {
    await expect(page.getByRole('cell', { name: words }).first()).toBeVisible();
  }
});

test('when billing does not answer, nobody is offered for invoicing', async ({ signIn }) => {
  const page = await signIn('administrator', '/admin/billing', {
    prepare: (it) => timeOut(it, /billing\/overview/),
  });
  await page.locator('main .late').waitFor();
  await expect(page.getByRole('button', { name: 'Issue invoice: Aurora' })).toHaveCount(0);
  await expect(page.getByText('No dispute is open.')).toHaveCount(0);
});

test('the margin of last month is revenue less pay, day by day', async ({ cluster, signIn }) => {
  const { month } = (await lastInvoice(cluster)).invoice;
  const { revenueMicros, costMicros } = await cluster.get('/v1/margin/{company_id}', { ...AURORA, month });
  const page = await signIn('administrator', `/margin?client=cmp_aurora&month=${month}`);
  const margin = Number((await page.locator('.lead b').innerText()).replace(/[^\d.]/g, ''));
  expect(Math.abs(margin - Math.abs(Number(revenueMicros) - Number(costMicros)) / 1e6)).toBeLessThan(0.005001);
  await page.getByRole('table', { name: 'Margin' }).locator('tbody tr').nth(20).waitFor();
});
