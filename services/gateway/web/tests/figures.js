// Helpers for comparing what a client's page shows with what the API returns.
import assert from 'node:assert/strict';

import { ask } from './portal.js';

/** Asks for something of the demo's client Aurora. */
export const aurora = (rest, options) => ask(`/v1/companies/cmp_aurora/${rest}`, options);

export const number = (count) => new Intl.NumberFormat('en-GB').format(Number(count));
export const euros = (micros) =>
  new Intl.NumberFormat('en-GB', { style: 'currency', currency: 'EUR' }).format(Number(micros) / 1e6);

/** The heading of a list of so many contacts. */
export const listOf = (page, count) =>
  page.getByRole('heading', {
    level: 1,
    name: `${number(count)} contact${Number(count) === 1 ? '' : 's'}`,
    exact: true,
  });

/** Aurora's issued invoice for last month, with its lines, and the first and last day of that month. */
export async function lastInvoice() {
  const { invoiceId } = (await aurora('invoices')).invoices.find((it) => it.kind === 'INVOICE_KIND_INVOICE');
  const { invoice } = await aurora(`invoices/${invoiceId}`);
  const [year, month] = invoice.month.split('-').map(Number);
  return { invoice, from: `${invoice.month}-01`, to: new Date(Date.UTC(year, month, 0)).toISOString().slice(0, 10) };
}

/** Follows one count of each kind on a page to a list of as many contacts, and returns how many kinds there were. */
export async function followCounts(page) {
  const counts = page.locator('main a.n');
  await counts.first().waitFor();
  const links = await counts.evaluateAll((found) => found.map((link) => [link.getAttribute('href'), link.textContent]));
  const kind = (href) => href.replace(/\b(from|to|queue|result)=[^&]*/g, '$1');
  const counted = new Map(links.filter(([, text]) => /^[\d,]+$/.test(text)).map((link) => [kind(link[0]), link]));
  for (const [href, count] of counted.values()) {
    await page.locator(`main a.n[href="${href}"]`).first().click();
    const heading = page.getByRole('heading', { level: 1, name: /^[\d,]+ contacts?$/ });
    await heading.or(page.getByText('No contact matches.')).waitFor();
    assert.equal((await page.locator('h1').textContent()).split(' ')[0], count, href);
    await page.goBack();
  }
  return counted.size;
}

/** Makes the gateway's answer to matching requests a 504, as when a service is too slow. */
export function timeOut(page, requests) {
  const problem = { status: 504, detail: 'billing did not answer in time', reason: 'DEADLINE_EXCEEDED' };
  const answer = { status: 504, contentType: 'application/problem+json', body: JSON.stringify(problem) };
  return page.route(requests, (route) => route.fulfill(answer));
}
