// The administrator's pages: configuration, people and keys, billing, margin and the audit log.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { ADDRESS, ask, launch, open } from './portal.js';
import { command, define, document, openAs, QUIET, signOut, until, VERA } from './scene.js';
import { sound } from './sound.js';

let browser;
before(async () => {
  await define();
  browser = await launch();
});
after(() => browser?.close());

/** A page of the demo's administrator. The test fails if the page had a script error. */
async function visit(t, at, options) {
  const { page, troubles, context } = await openAs(browser, 'ada', at, options);
  t.after(async () => {
    await context.close();
    assert.deepEqual(troubles, []);
  });
  return page;
}

async function submit(page, name) {
  await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

const LATE = { status: 504, detail: 'billing did not answer in time', reason: 'DEADLINE_EXCEEDED' };
const failing = (url) => ({
  prepare: (page) => page.route(url, (route) => route.fulfill({ status: 504, json: LATE })),
});

test('tabs follow from the permissions, also when every service is late', async (t) => {
  const admin = ['Configuration', 'Billing', 'Margin', 'People and keys', 'Audit'];
  for (const [login, tabs] of [
    ['ada', ['Floor', 'Intraday', 'Desk', ...admin]],
    ['sven', ['Floor', 'Intraday', 'Desk']],
    ['anna', ['Desk']],
  ]) {
    const { page, context } = await openAs(browser, login, '/', failing(/\/v1\//));
    t.after(() => context.close());
    const links = page.getByRole('navigation').getByRole('link');
    await links.first().waitFor();
    assert.deepEqual(await links.allTextContents(), tabs);
  }
});

test('a document’s changes and mistakes are told before it is applied', async (t) => {
  t.after(define);
  const { page, troubles, context } = await open(browser, { at: '/admin/configuration' });
  const text = page.getByLabel('Document', { exact: true });
  const plan = page.getByRole('button', { name: 'What would change?' });
  await text.fill(document());
  await plan.click();
  await page.getByText('nothing would change').waitFor();
  await text.fill(document().replace('wrap_up: 10m', 'wrap_up: soon'));
  await plan.click();
  const mistake = page.locator('.faults li').first();
  await mistake.getByRole('button', { name: /Line \d+/ }).click();
  assert.match(await page.evaluate(() => window.getSelection().toString()), /wrap_up: soon/);
  await text.fill(document().replace('wrap_up: 10m', 'wrap_up: 11m'));
  await plan.click();
  await page.getByText('1 change against revision').waitFor();
  await page.getByRole('button', { name: 'Apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Your name').fill('Ines');
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText(/Revision \d+ is applied/).waitFor();
  assert.deepEqual(troubles, []);
  await context.close();
});

test('removals are listed first and need their own confirmation', async (t) => {
  const page = await visit(t, '/admin/configuration');
  const without = document().replace(new RegExp(`^.*${QUIET}.*\n`, 'm'), '');
  await page.getByLabel('Document', { exact: true }).fill(without.replace('wrap_up: 10m', 'wrap_up: 11m'));
  await page.getByRole('button', { name: 'What would change?' }).click();
  await page.getByText('2 changes against revision').waitFor();
  assert.deepEqual(await page.locator('.changes b').allTextContents(), ['Quiet', 'Technical support']);
  await page.getByRole('button', { name: 'Apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('group', { name: 'This removes 1 item' }).getByText('Quiet').waitFor();
  const submits = () => dialog.locator('form').evaluate((form) => form.checkValidity());
  assert.equal(await submits(), false);
  await dialog.getByLabel('type the number of removals').fill('1');
  assert.equal(await submits(), true);
});

test('a person is added, gets a link that is shown once, and is removed', async (t) => {
  const page = await visit(t, '/admin/keys');
  const login = `lea-${Date.now()}@aurora.example`;
  await page.getByRole('button', { name: 'Add a person' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel(/^Login/).fill(login.toUpperCase());
  await dialog.getByLabel('Name', { exact: true }).fill('=Lea');
  await dialog.getByLabel('Aurora Travel').check();
  await submit(page, 'Add a person');
  const once = page.getByRole('region', { name: 'Send this link to =Lea.' });
  assert.ok((await once.getByRole('textbox').inputValue()).startsWith(`${ADDRESS}/welcome#`));
  await once.getByRole('button', { name: 'Done' }).click();
  await once.waitFor({ state: 'detached' });
  await page
    .getByRole('region', { name: '=Lea' })
    .filter({ hasText: login })
    .getByRole('button', { name: 'Remove' })
    .click();
  await submit(page, 'Remove');
  await page.getByRole('cell', { name: login }).waitFor({ state: 'detached' });
});

test('a key works until it is revoked, and the audit log has that and a forced state', async (t) => {
  const page = await visit(t, '/admin/keys');
  const name = `wallboard-${Date.now()}`;
  await page.getByRole('button', { name: 'Make a key' }).click();
  await page.getByLabel('What it is for').fill(name);
  await submit(page, 'Make a key');
  const key = await page
    .getByRole('region', { name: `This is the key “${name}”.` })
    .getByRole('textbox')
    .inputValue();
  const accepted = async () => (await fetch(`${ADDRESS}/session`, { headers: { authorization: `Bearer ${key}` } })).ok;
  await until('the key works', accepted);
  await page.getByRole('button', { name: `Revoke: ${name}` }).click();
  await page.getByText('It stays revoked whatever document is applied.').waitFor();
  await submit(page, 'Revoke');
  await until('the key is refused', async () => !(await accepted()));

  await command(VERA.id, 'signIn');
  await signOut(VERA.id);
  await until('the audit log has the forced state', async () => {
    const { entries } = await ask('/v1/audit?pageSize=20');
    const revoked = entries.findIndex(({ entry }) => entry.action === 'key_revoked' && entry.subject === name);
    return revoked > 0 && entries.slice(0, revoked).some(({ entry }) => entry.action === 'agent_forced');
  });
  await page.getByRole('link', { name: 'Audit' }).click();
  await page.getByText(/entries, none changed or removed since/).waitFor();
  await page.getByRole('row').filter({ hasText: name }).filter({ hasText: 'revoked a key' }).waitFor();
  const forced = page.getByRole('row').filter({ hasText: 'forced an agent’s state' }).first();
  assert.match(await forced.textContent(), /the test is over.*Vera Schneider/);
});

test('an invoice is credited, cancelled, previewed and issued again', async (t) => {
  const documents = async () => (await ask('/v1/companies/cmp_cygnus/invoices')).invoices;
  const standing = (all) =>
    all.find((it) => it.kind === 'INVOICE_KIND_INVOICE' && it.state !== 'INVOICE_STATE_CANCELLED');
  const invoice = standing(await documents());
  const { lines } = (await ask(`/v1/companies/cmp_cygnus/invoices/${invoice.invoiceId}`)).invoice;
  const body = { invoiceId: invoice.invoiceId, lineId: lines[0].lineId, claim: 'Too much', claimedMicros: '2000000' };
  const { dispute } = await ask('/v1/companies/cmp_cygnus/disputes', { body });
  const page = await visit(t, `/admin/billing?month=${invoice.month}`);
  await page.getByRole('row', { name: /^Cygnus Energie SE .* Too much €2\.00$/ }).waitFor();
  await ask(`/v1/companies/cmp_cygnus/disputes/${dispute.disputeId}:withdraw`, { body: {} });
  const row = page
    .getByRole('table', { name: 'Invoices and credit notes' })
    .getByRole('row', { name: new RegExp(`^${invoice.number}`) });
  await row.getByRole('button', { name: 'Credit' }).click();
  await page.getByRole('dialog').getByRole('option').first().waitFor({ state: 'attached' });
  await page.getByLabel('Amount before VAT').fill('1,50');
  await page.getByLabel('Reason').fill('Goodwill');
  await submit(page, 'Credit');
  const [credit] = await documents();
  assert.deepEqual(
    [credit.correctsInvoiceId, credit.netMicros, credit.reason],
    [invoice.invoiceId, '1500000', 'Goodwill'],
  );

  await row.getByRole('button', { name: 'Cancel invoice' }).click();
  await page.getByLabel('Reason').fill('Wrong address');
  await submit(page, 'Cancel invoice');
  await page.getByRole('button', { name: 'Issue invoice: Cygnus' }).click();
  const total = await page.getByRole('dialog').getByRole('definition').last().textContent();
  await submit(page, 'Issue invoice');
  const again = standing(await documents());
  assert.notEqual(again.number, invoice.number);
  await page
    .getByRole('row', { name: new RegExp(`^${again.number}`) })
    .getByText(total, { exact: true })
    .waitFor();
  await sound(page);

  await until('the audit log has the invoice', async () => {
    const { entries } = await ask('/v1/audit?action=invoice_issued&pageSize=5');
    return entries.some(({ entry }) => entry.detail.includes(again.number));
  });
  await page.goto('/admin/audit?client=cmp_cygnus');
  for (const words of ['opened a dispute', 'issued a credit note', 'cancelled an invoice', 'issued an invoice']) {
    await page.getByRole('cell', { name: words }).first().waitFor();
  }
});

test('a client whose invoices could not be read is named, and is not offered for invoicing', async (t) => {
  const page = await visit(t, '/admin/billing', failing(/cmp_aurora\/(invoices|disputes)/));
  await page.getByText('Missing or outdated here: Aurora Travel GmbH.').nth(1).waitFor();
  await page.getByRole('button', { name: 'Issue invoice: Quiet' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Issue invoice: Aurora' }).count(), 0);
  assert.equal(await page.getByText('No dispute is open.').count(), 0);
});

test('the margin of last month is revenue less pay, day by day', async (t) => {
  const { month } = (await ask('/v1/companies/cmp_aurora/invoices')).invoices[0];
  const { revenueMicros, costMicros } = await ask(`/v1/margin/cmp_aurora?month=${month}`);
  const page = await visit(t, `/margin?client=cmp_aurora&month=${month}`);
  const margin = await page.locator('.lead b').textContent();
  const exact = Math.abs(Number(revenueMicros) - Number(costMicros)) / 1e6;
  assert.ok(Math.abs(Number(margin.replace(/[^\d.]/g, '')) - exact) <= 0.005, `${margin} against ${exact}`);
  await page.getByRole('table', { name: 'Margin' }).locator('tbody tr').nth(20).waitFor();
});
