// A planner reads whom to hire, what it earns, and what overflow and lending save.
import path from 'node:path';

import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, QUIET, REFUNDS } from '../support/scene';
import { until } from '../support/until';
import { contract, withPay, withPrices } from './charges';
import { addStaffGroup, GROUP, historyLines, importHistory } from './rosters';

const AT = '/schedule/hiring';
const PHONE = { width: 390, height: 844 };

/** Helio's six agents are too few for its own calls, and also serve Borealis, which has no team. Refunds overflow to Helio's centre. */
async function addLenderAndBorrower(cluster: Cluster): Promise<void> {
  const borrower = `name: Borealis, service_level_threshold: 20s,
      queues: [{ id: que_borrowed, name: Bookings, offer_timeout: 60s, required_skills: [skl_portal-h2] }],
      contracts: [${contract('ctr_borrower', 'bookings', '3.00')}] }`;
  const prices = [
    '{ name: answered, measure: contacts, price: 2.40 EUR each }',
    '{ name: sales, measure: results, wrap_up_codes: [sold], price: 18.00 EUR each }',
  ];
  cluster.document = withPay(withPrices(cluster.document, prices), 15)
    .replace('name: Quiet, service_level_threshold: 20s }', borrower)
    .replace(
      'name: Refunds',
      "$&\n        client_centre: { direction: to_client, number: '+493023125777', share: 30 % }",
    );
  const agents = [1, 2, 3, 4, 5, 6].map(
    (nth) =>
      `{ id: agt_team-${nth}, name: Agent ${nth}, sip_user: team${nth}, sip_password: portal-test,
      team_company: ${HELIO}, weekly_hours: 38h, skills: [skl_portal-h1, skl_portal-h2] }`,
  );
  await addStaffGroup(cluster, "{ shift_templates: [{ starts: '09:00', length: 8h }] }", agents);
  await cluster.apply(cluster.document.replace(`${REFUNDS.id}] }]`, `${REFUNDS.id}, que_borrowed] }]`));
}

async function importCalls(cluster: Cluster): Promise<void> {
  await importHistory(cluster, HELIO, historyLines('40,300', '20,300'));
  const bookings = historyLines('15,240', '').filter((it) => !it.includes('Refunds'));
  await importHistory(
    cluster,
    QUIET,
    bookings.map((it) => it.replace('Technical support', 'Bookings')),
  );
}

/** The figures of a table's column, without its total. */
const column = async (table: Locator, nth: number) =>
  (await table.locator(`tbody td:nth-child(${nth})`).allInnerTexts()).map((it) => Number(it.replace(/[€,]/g, '')));
const sum = (figures: number[]) => figures.reduce((all, it) => all + it, 0);

async function expectFits(page: Page, name: string, colorScheme: 'light' | 'dark'): Promise<void> {
  for (const size of [PHONE, LAPTOP]) {
    await page.setViewportSize(size);
    await page.evaluate(() => scrollTo(0, 0));
    await expectAccessible(page, { width: size.width, colorScheme });
    await expect.poll(() => layoutFaults(page)).toEqual([]);
    const folder = process.env.SCREENSHOT_DIR;
    if (folder) await page.screenshot({ path: path.join(folder, `${name}-${size.width}.png`), fullPage: true });
  }
}

test('the plan names a class, its money, the savings and the lender’s risk @short', async ({ cluster, signIn }) => {
  await addLenderAndBorrower(cluster);
  const page = await signIn('administrator', `/schedule/what-if?group=${GROUP}`);
  const advice = page.getByRole('heading', { level: 1 });
  const calculate = page.getByRole('button', { name: 'Calculate' });
  const table = (name: string | RegExp) => page.getByRole('table', { name });
  const [months, classes, money] = [table('Agents by month'), table('Classes'), table('Money by month')];

  await test.step('without history there is no plan', async () => {
    await page.getByRole('link', { name: 'Hiring plan' }).click();
    await expect(page.getByText('no queue has a forecast for these days')).toBeVisible();
    await expect(advice).toHaveText('Hiring plan');
    await importCalls(cluster);
    await calculate.click();
  });

  await test.step('the next class comes too late for the first months', async () => {
    await expect(advice).toHaveText(/^Hire \d+ agents to start training on \d/);
    await expect(page.getByText(/^Even with hiring, .* short.* by [\d.]+ FTE/)).toBeVisible();
    await expect(page.getByLabel('Weekly hours of an FTE')).toHaveAttribute('placeholder', '38');
    await expect(months.locator('tbody tr')).toHaveCount(12);
    // Early in a month, the first class is ready for much of the next one.
    await expect(months.locator('tbody tr').first()).toContainText(/Peak: \d+ of \d+ agents/);
    const missing = await column(months, 6);
    expect([missing[1]! > 0, missing.at(-1)]).toEqual([true, 0]);
    await expect(classes.locator('tbody tr').first()).toContainText(/Technical support.*Helio Mobile/);
    await expect(months.locator('tfoot td').last()).toHaveText(String(sum(await column(classes, 3))));
    await expect(page.getByText(/^These queues have less than a year of history.*Bookings/)).toBeVisible();
  });

  await test.step('money is by the contracts, for all clients or one', async () => {
    const revenue = sum(await column(money, 3));
    expect(Number((await money.locator('tfoot td').nth(2).innerText()).replace(/[€,]/g, ''))).toBeCloseTo(revenue);
    await page.getByLabel('Money of').selectOption('Borealis');
    // Fifteen calls in each of sixteen half-hours, at three euros. A month that is short serves only a part of them.
    await expect(money.locator('tbody tr').last()).toContainText(/€(20,160|20,880|21,600|22,320)\.00/);
    expect((await column(money, 3))[1]).toBeLessThan(3 * (await column(money, 2))[1]!);
    await expect(page.getByText(/^The revenue of Helio Mobile leaves out these prices.*: sales\./)).toBeVisible();
  });

  await test.step('lending puts the lender at risk, and each arrangement saves', async () => {
    const saving = /it saves [\d,]+ hours on queue in \d+ months: [\d.]+ FTE on average, and €[\d,.]+ of pay/;
    await expect(page.getByRole('article').first().locator('> :is(h3, p)')).toHaveText([
      'Helio Mobile lends agents to Borealis',
      /^The service level of Helio Mobile is at risk even with the plan’s classes/,
      /^Helio Mobile has no lending rule/,
      saving,
    ]);
    await expect(table(/lends/).locator('tbody tr').nth(1)).toContainText('Even with classes');
    const overflow = page
      .getByRole('article')
      .filter({ hasText: 'Refunds overflows to the own centre of Helio Mobile' });
    await expect(overflow).toContainText(saving);
    // Mira has no team, and the skill of Refunds and Bookings.
    await expect(page.getByRole('article').filter({ hasText: 'have common agents' })).toContainText(saving);
    await overflow.getByText('By month').click();
    await expect(overflow.getByRole('columnheader', { name: 'Calls' })).toBeVisible();
    await expectFits(page, 'hiring', 'light');
  });

  await test.step('with a lending rule, the classes end the risk', async () => {
    await cluster.apply(cluster.document.replace('name: Helio Mobile', '$&\n    lending: { keep_free: 0 }'));
    await until('the plan has the rule', async () => {
      const { plan } = await cluster.post('/v1/staff-groups/{staff_group_id}:planHiring', { staff_group_id: GROUP });
      return plan?.arrangements.some((it) => it.guarded);
    });
    await calculate.click();
    await expect(
      page.getByText(/^The service level of Helio Mobile is at risk only without the plan’s classes/),
    ).toBeVisible();
    await expect(page.getByText(/has no lending rule/)).toBeHidden();
  });

  await test.step('an assumption changes the plan and the address', async () => {
    const [, needed = NaN] = await column(months, 3);
    await page.getByLabel('Months', { exact: true }).fill('6');
    await page.getByLabel('Recruiting cost per agent').fill('850.5');
    await page.getByLabel('Shrinkage, %').fill('62.5');
    await page.keyboard.press('Enter');
    await expect(months.locator('tbody tr')).toHaveCount(6);
    await expect(page.getByLabel('Shrinkage, %')).toBeFocused();
    await expect(page).toHaveURL(/months=6&.*shrinkage=62\.5&.*cost=850\.5/);
    await page.reload();
    await expect(months.locator('tbody tr')).toHaveCount(6);
    // Half the time on queue needs twice the FTE. Both figures are rounded to a tenth.
    expect(Math.abs((await column(months, 3))[1]! - 2 * needed)).toBeLessThan(0.2);
    await page.goBack();
    await expect(page.getByLabel('Shrinkage, %')).toHaveValue('25');
    await expect(months.locator('tbody tr')).toHaveCount(12);
  });

  await test.step('a supervisor sees no money', async () => {
    const other = await signIn('supervisor', `${AT}?cost=500`);
    await expect(other.getByText(/it saves [\d,]+ hours/)).toHaveCount(3);
    await expect(other.getByRole('main')).not.toContainText(/€|EUR|Revenue|Recruiting cost|Pay saved/);
  });

  await test.step('in Russian and dark', async () => {
    const russian = await signIn('administrator', AT, { language: 'ru' });
    await expect(russian.getByRole('heading', { level: 1 })).toHaveText(/^Наймите \d+ оператор/);
    await expectFits(russian, 'hiring-ru', 'dark');
  });
});
