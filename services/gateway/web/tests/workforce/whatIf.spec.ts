// The money of a published roster in What-if, and the same price on the invoice.
import type { Locator } from '@playwright/test';

import { expect, test } from '../support/fixtures';
import { HELIO, MIRA, today, VERA } from '../support/scene';
import { answerCall, chargedLines, withPay, withPrices } from './charges';
import { addStaffGroup, historyLines, importHistory, laterWeek, publishShifts } from './rosters';

const PRICE_CENTS = 240;
const PAY_EUROS = 15;

/** A row of the results, with its amounts in cents. */
async function figuresOf(row: Locator) {
  const cells = (await row.getByRole('cell').allInnerTexts()).slice(4);
  const [offered = NaN, abandoned = NaN, , revenue = NaN, , cost = NaN, margin = NaN] = cells.map((it) =>
    Number(it.replace(/[€,.]/g, '')),
  );
  return { offered, answered: offered - abandoned, revenue, cost, margin };
}

test('a roster earns the price of its answered contacts, and costs its paid hours @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  const date = laterWeek();
  cluster.document = withPay(
    withPrices(cluster.document, ['{ name: answered, measure: contacts, price: 2.40 EUR each }']),
    PAY_EUROS,
  );
  await addStaffGroup(cluster, "{ shift_templates: [{ starts: '09:00', length: 8h }] }");
  await importHistory(cluster, HELIO, historyLines('4,60', '3,60'));
  // Vera serves support for eight hours a day, and Mira refunds for six.
  const days = [0, 1, 2, 3, 4, 5, 6].map(date);
  await publishShifts(
    cluster,
    date(0),
    days.flatMap((day) => [`${VERA.id},${day},09:00,17:00`, `${MIRA.id},${day},09:00,15:00`]),
  );

  const page = await signIn('administrator', `/schedule/what-if?day=${date(0)}`);
  await page.getByLabel('Number of days').fill('7');
  await page.getByLabel('Absent').selectOption('Mira Lindt');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  const rows = page.getByRole('table', { name: 'What-if' }).getByRole('row', { name: /^Helio Mobile/ });
  await expect(rows).toHaveText([/As published/, /With changes/]);
  const [published, absent] = [await figuresOf(rows.first()), await figuresOf(rows.last())];

  for (const it of [published, absent]) {
    expect(it.answered).toBeGreaterThan(0);
    // Each figure is a mean of runs, and the two counts are rounded to whole contacts.
    expect(Math.abs(it.revenue - PRICE_CENTS * it.answered)).toBeLessThanOrEqual(PRICE_CENTS);
    expect(Math.abs(it.revenue - it.cost - it.margin)).toBeLessThanOrEqual(1);
  }
  expect(published.cost).toBe(7 * (8 + 6) * PAY_EUROS * 100);
  expect(absent.cost).toBe(7 * 8 * PAY_EUROS * 100);
  // The same calls come, and Mira answered about a third of them.
  expect(absent.offered).toBe(published.offered);
  expect(absent.revenue / published.revenue).toBeGreaterThan(0.5);
  expect(absent.revenue / published.revenue).toBeLessThan(0.8);

  await phones.seat(VERA);
  await answerCall(cluster, phones);
  await expect.poll(() => chargedLines(cluster, HELIO)).toEqual({ answered: String(PRICE_CENTS * 10_000) });
  await page.goto(`/${HELIO}/invoices/${today().slice(0, 7)}`);
  await expect(page.getByRole('link', { name: /^Answered/ })).toContainText('€2.40');
});
