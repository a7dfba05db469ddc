/** For comparing what a client's page shows with what the API returns. */

import { expect, type Page } from '@playwright/test';

import type { Api } from './api';

/** The path parameter of the demo's client Aurora. */
export const AURORA = { company_id: 'cmp_aurora' };

export const number = (count: unknown): string => new Intl.NumberFormat('en-GB').format(Number(count));
export const euros = (micros: unknown): string =>
  new Intl.NumberFormat('en-GB', { style: 'currency', currency: 'EUR' }).format(Number(micros) / 1e6);

/** The heading of a list of so many contacts. */
export const listOf = (page: Page, count: unknown) =>
  page.getByRole('heading', {
    level: 1,
    name: `${number(count)} contact${Number(count) === 1 ? '' : 's'}`,
    exact: true,
  });

/** Aurora's issued invoice for last month, with its lines, and the first and last day of that month. */
export async function lastInvoice(api: Api) {
  const { invoices } = await api.get('/v1/companies/{company_id}/invoices', AURORA);
  const invoice_id = invoices.find((it) => it.kind === 'INVOICE_KIND_INVOICE')!.invoiceId;
  const invoice = (await api.get('/v1/companies/{company_id}/invoices/{invoice_id}', { ...AURORA, invoice_id }))
    .invoice!;
  const [year = 0, month = 0] = invoice.month.split('-').map(Number);
  return { invoice, from: `${invoice.month}-01`, to: new Date(Date.UTC(year, month, 0)).toISOString().slice(0, 10) };
}

/** Follows one count of each kind on a page to a list of as many contacts, and returns how many kinds there were. */
export async function followCounts(page: Page): Promise<number> {
  const counts = page.locator('main a.n');
  await counts.first().waitFor();
  const links = await counts.evaluateAll((found) =>
    found.map((it) => ({ href: it.getAttribute('href') ?? '', text: it.textContent ?? '' })),
  );
  const kind = (href: string) => href.replace(/\b(from|to|queue|result)=[^&]*/g, '$1');
  const counted = new Map(links.filter((it) => /^[\d,]+$/.test(it.text)).map((it) => [kind(it.href), it]));
  for (const { href, text } of counted.values()) {
    await page.locator(`main a.n[href="${href}"]`).first().click();
    await expect(page.locator('h1'), href).toHaveText(new RegExp(`^${text} contacts?$`));
    await page.goBack();
  }
  return counted.size;
}
