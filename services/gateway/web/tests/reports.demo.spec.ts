// Terms, reports, lists and the agreement of the demo's client Aurora, against what the API says of last month.
import { parseDate, today } from '@internationalized/date';

import type { Api } from './support/api';
import { submit } from './support/dialog';
import { AURORA, followCounts, lastInvoice, listOf, number } from './support/figures';
import { expect, test } from './support/fixtures';

const WORDS = ['none', 'one', 'two'];

/** The month, as `2026-12`, so many months from that of a day. */
const monthFrom = (day: string, months: number) => parseDate(day).add({ months }).toString().slice(0, 7);

const report = (api: Api, period: string, by = '') =>
  api.get('/v1/companies/{company_id}/report', { ...AURORA, period, by });
const termsOf = async (api: Api, period: string) =>
  (await api.get('/v1/companies/{company_id}/terms', { ...AURORA, period })).terms;

test('a month has its verdict, and a term opens only the contacts that it counts', async ({ cluster, signIn }) => {
  const { invoice, from } = await lastInvoice(cluster);
  const terms = await termsOf(cluster, invoice.month);
  // The month in which the demo started may have ended since.
  const page = await signIn('manager', `/cmp_aurora?month=${monthFrom(from, 1)}`);
  await page.getByRole('link', { name: 'The month before' }).click();
  const kept = WORDS[terms.filter((it) => it.verdict === 'kept').length];
  await expect(page.getByRole('heading', { level: 1, name: ` kept ${kept} of ` })).toBeVisible();

  const term = terms.find((it) => it.metric === 'abandonment')!;
  const row = page.getByRole('row', { name: /^Abandon rate/ });
  await expect(row).toContainText(`Abandons under ${Number(term.shortAbandonMs) / 1000} s are excluded`);
  await row.locator('td b a').click();
  await listOf(page, term.soFar?.numerator).waitFor();
  await page.goBack();
  await row.getByRole('rowheader').getByRole('link').click();
  await listOf(page, term.shortAbandonCount).waitFor();
});

test('a daily term is judged on every day, and the worst one says why, down to its contacts', async ({
  cluster,
  signIn,
}) => {
  // The running month has no chart before its third day, and today's live calls can change its worst day.
  const { month } = (await lastInvoice(cluster)).invoice;
  const daily = (await termsOf(cluster, month)).find((it) => it.period === 'day')!;
  expect(daily.missedPeriodCount).toBeGreaterThan(0);
  const page = await signIn('manager', `/cmp_aurora?month=${month}`);
  const row = page.getByRole('row', { name: /^Speed of answer/ });
  await expect(row).toContainText(`missed on ${daily.missedPeriodCount} of ${daily.periodCount} days`);
  await page.getByRole('img', { name: /Service level of each day/ }).waitFor();
  await page.getByRole('link', { name: /^See the worst day/ }).click();
  await expect(page).toHaveURL(new RegExp(`${month}-\\d\\d`));
  await page.getByText(/^Service level: .*; agreed: at least 80%/).waitFor();
  await page.getByText(/The worst time was/).waitFor();
  await page.getByRole('img', { name: /^Agents present and needed/ }).waitFor();
  await page.getByRole('table', { name: 'The day by quarter-hour' }).waitFor();
  // Offered contacts, and late or abandoned ones.
  expect(await followCounts(page)).toBe(2);
});

test('a report has the totals of the API, and each count opens as many contacts', async ({ cluster, signIn }) => {
  const { invoice, from, to } = await lastInvoice(cluster);
  const total = (await report(cluster, invoice.month)).total!;
  const page = await signIn('manager', `/cmp_aurora/reports?from=${from}&to=${to}&step=queue`);
  await page.getByText(`${number(total.enteredCount)} contacts, `).waitFor();
  await page
    .getByRole('rowheader', { name: /The contract uses this definition/ })
    .first()
    .waitFor();
  const transfers = total.metrics.find((it) => it.metric === 'transfer_rate')!;
  const rate = new Intl.NumberFormat('en-GB', { style: 'percent', minimumFractionDigits: 1 });
  expect((await page.locator('tfoot td').allTextContents()).slice(-2)).toEqual([
    rate.format(Number(transfers.numerator) / Number(transfers.denominator)),
    number(total.outboundCount),
  ]);
  // One day is counted faster than a month, and has as many kinds of figure.
  await page.goto(`/cmp_aurora/reports?from=${to}&to=${to}&step=queue`);
  await page.locator('.figures div', { hasText: 'Trip booked' }).getByRole('link').waitFor();
  expect(await followCounts(page)).toBeGreaterThanOrEqual(8);
});

test('a report by agent has the agents’ names, and an earlier state says what was corrected since', async ({
  cluster,
  signIn,
}) => {
  const { invoice, to } = await lastInvoice(cluster);
  const { rows } = await report(cluster, to, 'agent');
  const { names } = await cluster.get('/v1/companies/{company_id}/names', AURORA);
  const page = await signIn('manager', `/cmp_aurora/reports?from=${to}&to=${to}&step=agent`);
  const expected = rows
    .map(({ agentId }) => names.find((it) => it.id === agentId)?.name ?? '')
    .toSorted(new Intl.Collator('en').compare)
    .map((it) => it || 'Not answered by an agent');
  await expect(page.getByRole('table', { name: 'Reports' }).locator('tbody td:first-child')).toHaveText(expected);
  // The month itself is published only a quarter of an hour into the next.
  const day = `${invoice.month}-15`;
  await page.goto(`/cmp_aurora/reports?from=${day}&to=${day}`);
  await page.getByText(/Published on .*, revision \d/).waitFor();
  await page.getByRole('group', { name: 'As known on' }).getByRole('spinbutton').first().click();
  await page.keyboard.type(
    new Intl.DateTimeFormat('en-GB', { timeZone: 'Europe/Berlin' }).format().replaceAll('/', ''),
  );
  await page.getByText('These figures still stand.').waitFor();
  const offered = number((await report(cluster, day)).total?.enteredCount);
  await expect(page.getByRole('row', { name: `Offered ${offered} ${offered}` })).toBeVisible();
});

test('a report follows its address, and nonsense in it means the default', async ({ cluster, signIn }) => {
  const { from, to } = await lastInvoice(cluster);
  const page = await signIn('manager', `/cmp_aurora/reports?from=${to}&to=${to}&step=quarter`);
  await page.getByRole('columnheader', { name: 'Quarter-hour' }).waitFor();
  await page.getByRole('combobox', { name: /^By/ }).selectOption('Hour');
  await page.waitForURL(/step=hour/);
  await page.getByRole('button', { name: 'Last month' }).click();
  await page.waitForURL(/period=lastMonth/);
  const first = new RegExp(`from=${monthFrom(today('Europe/Berlin').toString(), -1)}-01`);
  await expect(page.getByRole('main').getByRole('link', { name: 'Exports and' })).toHaveAttribute('href', first);
  await page.goto(`/cmp_aurora/reports?from=${from}&to=${to}&step=eon&zone=Mars%2FBase`);
  await page.getByRole('columnheader', { name: 'Day', exact: true }).waitFor();
  await expect(page.getByLabel('Time zone')).toHaveValue('Europe/Berlin');
  await page.goto('/cmp_aurora/reports?from=2026-02-31&to=never&zone=Asia%2FKolkata');
  await page.getByRole('button', { name: 'Last month' }).waitFor();
  await expect(page.getByLabel('Time zone')).toHaveValue('Asia/Kolkata');
});

test('the agreement shows every price, band, surcharge and credit of the contract', async ({ cluster, signIn }) => {
  const tariff = (await cluster.get('/v1/companies/{company_id}/contracts', AURORA)).versions.at(-1)!.tariff!;
  const page = await signIn('manager', '/cmp_aurora/agreement');
  const rows = (name: string) => page.getByRole('table', { name }).getByRole('row');
  await expect(rows('Prices')).toHaveCount(tariff.prices.length);
  const [price, shown] = [tariff.prices[0]!, rows('Prices').first()];
  await expect(shown).toContainText('Counts talk and hold.');
  await expect(shown).toContainText(`increments of ${Number(price.steps?.nextMs) / 1000} s`);
  for (const band of price.bands) {
    const [minutes, amount] = [Number(band.aboveMs) / 60_000, Number(band.price?.amountMicros) / 1e6];
    await expect(shown).toContainText(`above ${number(minutes)} min: €${amount} per minute`);
  }
  for (const { name, basisPoints } of tariff.surcharges) {
    await expect(rows('Surcharges').filter({ hasText: name })).toContainText(`+${basisPoints / 100}%`);
  }
  const { term, pointBasisPoints, limitBasisPoints } = tariff.credits[0]!;
  const credit = rows('Service credits').filter({ hasText: term });
  await expect(credit).toContainText(`−${pointBasisPoints / 100}% per point`);
  await expect(credit).toContainText(`Capped at ${limitBasisPoints / 100}%.`);
});

test('the list filters as the API does, and an empty one names the filter that excludes most', async ({
  cluster,
  signIn,
}) => {
  const { to } = await lastInvoice(cluster);
  const { fromMs, toMs } = await report(cluster, to);
  const query = { ...AURORA, fromMs, toMs };
  const contacts = () => cluster.get('/v1/companies/{company_id}/contacts', query);
  const sample = (await contacts()).contacts.find((it) => it.wrapUpCode)!;
  const page = await signIn('manager', `/cmp_aurora/calls?from=${to}&to=${to}&longer=9000`);
  await page.getByText('No contact matches.').waitFor();
  await page.getByRole('button', { name: /contacts without the filter “Wait”/ }).click();
  await expect(page).toHaveURL(`/cmp_aurora/calls?from=${to}&to=${to}`);
  const filters = {
    Channel: 'channel',
    Origin: 'origin',
    Queue: 'queueId',
    Agent: 'agentId',
    Result: 'wrapUpCode',
  } as const;
  for (const [label, field] of Object.entries(filters)) {
    Object.assign(query, { [field]: sample[field] });
    const asked = page.waitForRequest((it) => new URL(it.url()).searchParams.get(field) === sample[field]);
    await page.getByRole('combobox', { name: label }).selectOption(sample[field]);
    await asked;
    await listOf(page, (await contacts()).totalCount).waitFor();
  }
});

test('of many contacts the page draws few rows, and more come as one scrolls', async ({ cluster, signIn }) => {
  const { from, to } = await lastInvoice(cluster);
  const page = await signIn('manager', `/cmp_aurora/calls?from=${from}&to=${to}`);
  const rows = page.locator('tbody a');
  const first = await rows.first().getAttribute('href');
  let pageCount = 0;
  page.on('response', (response) => (pageCount += Number(/\/contacts\?.*pageToken=[^&]/.test(response.url()))));
  const scroll = () => page.mouse.wheel(0, 40_000).then(() => pageCount);
  await expect.poll(scroll, { intervals: [100] }).toBeGreaterThanOrEqual(3);
  await expect(page.locator(`tbody a[href="${first}"]`)).toHaveCount(0);
  expect(await page.locator('tbody tr').count()).toBeLessThan(200);
});

test('a manager’s export can be downloaded, and a reader cannot request one', async ({ cluster, signIn }) => {
  const { to } = await lastInvoice(cluster);
  const page = await signIn('manager', `/cmp_aurora/exports?from=${to}&to=${to}`);
  await page.getByLabel('Format').first().selectOption('csv');
  await page.getByRole('button', { name: 'Export', exact: true }).click();
  const download = page.waitForEvent('download');
  await page
    .getByRole('button', { name: new RegExp(`${to}.*\\.csv$`) })
    .first()
    .click();
  const csv = Buffer.concat(await (await (await download).createReadStream()).toArray()).toString();
  const { fromMs, toMs } = await report(cluster, to);
  const { totalCount } = await cluster.get('/v1/companies/{company_id}/contacts', {
    ...AURORA,
    fromMs,
    toMs,
    pageSize: 1,
  });
  expect(csv.trim().split('\n').length - 1).toBe(Number(totalCount));

  const reader = await signIn('reader', '/cmp_aurora/exports');
  await reader.getByText('Scheduled reports', { exact: true }).first().waitFor();
  await expect(reader.getByRole('button', { name: 'Export', exact: true })).toHaveCount(0);
});

test('a filtered list is exported with just its contacts', async ({ cluster, signIn }) => {
  const { from, to } = await lastInvoice(cluster);
  const page = await signIn('manager', `/cmp_aurora/calls?from=${from}&to=${to}&outcome=abandoned&longer=10`);
  const heading = await page.getByRole('heading', { level: 1, name: /^[\d,]+ contacts$/ }).innerText();
  await page.getByRole('button', { name: 'Export…' }).click();
  await page.getByRole('dialog').getByLabel('Format').selectOption('csv');
  await submit(page, 'Export…');
  const download = page.waitForEvent('download');
  await page
    .getByRole('row', { name: /Contacts, filtered/ })
    .getByRole('button')
    .click();
  const csv = Buffer.concat(await (await (await download).createReadStream()).toArray()).toString();
  expect(csv.trim().split('\n').length - 1).toBe(Number(heading.replace(/\D/g, '')));
});

test('a row of the report across clients has the totals of the report that it opens', async ({ cluster, signIn }) => {
  const { from, to } = await lastInvoice(cluster);
  const page = await signIn('administrator', `/all/reports?from=${from}&to=${to}&zone=Asia%2FKolkata&channel=voice`);
  const row = page.getByRole('row', { name: /^Aurora/ });
  await expect(row).toContainText('%');
  const [, ...figures] = await row.getByRole('cell').allTextContents();
  await row.getByRole('link').click();
  await expect(page.getByRole('table', { name: 'Reports' }).locator('tfoot td')).toContainText(figures);
});
