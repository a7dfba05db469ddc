// A supervisor plans a shift against the work rules and publishes it; the agent sees it.
import type { Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { expect, test, type SignIn } from './support/fixtures';
import { SUPPORT } from './support/scene';

/** Adds a staff group with work rules, and opens the draft of its next week. */
async function editNextWeek(cluster: Cluster, signIn: SignIn): Promise<Page> {
  const planning = `operator:
  staff_groups: [{ id: stg_helio, name: Helio, queues: [${SUPPORT.id}] }]
  rosters: { work_rules: [{ id: wrk_germany, preset: germany }] }\n`;
  await cluster.apply(cluster.document.replace('operator:\n', planning));
  const page = await signIn('supervisor', '/schedule?view=edit');
  await page.getByRole('button', { name: 'Next week' }).click();
  return page;
}

test('a shift that breaks a rule is named, and a legal one reaches its agent @short', async ({ cluster, signIn }) => {
  const page = await editNextWeek(cluster, signIn);
  const plan = async (end: string) => {
    await page.getByRole('button', { name: /^Vera Schneider, Wed/ }).click();
    await page.getByLabel('End', { exact: true }).fill(end);
    await page.getByLabel('Breaks').fill('');
    await page.getByRole('button', { name: 'Save to draft' }).click();
    await expect(page.getByRole('dialog')).toBeHidden();
  };
  await plan('21:00');
  await expect(page.getByText('11:15 h of work, more than 10:00 h')).toBeVisible();
  await plan('17:30');
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Publish' }).click();
  await submit(page, 'Publish');
  await expect(page.getByText(/^Published /)).toBeVisible();

  const agent = await signIn('agent', '/my-shifts');
  await expect(agent.getByRole('heading', { level: 1 })).toContainText('09:00–17:30');
  await expect(agent.getByText('Break 13:00–13:30')).toBeVisible();
  await agent.getByRole('button', { name: 'Create address' }).click();
  const feed = await fetch(await agent.locator('code').innerText());
  expect(await feed.text()).toContain('SUMMARY:Shift: Helio');
  await expectAccessible(agent);
});

test('a night shift and its break stay on the time line of each of its days', async ({ cluster, signIn }) => {
  const page = await editNextWeek(cluster, signIn);
  await page.getByRole('button', { name: /^Vera Schneider, Wed/ }).click();
  await page.getByLabel(/^Start/).fill('22:00');
  await page.getByLabel('End', { exact: true }).fill('06:00');
  await page.getByLabel('Breaks').fill('');
  await page.getByRole('button', { name: 'Save to draft' }).click();
  await expect(page.getByRole('dialog')).toBeHidden();
  await page.getByRole('button', { name: 'Publish' }).click();
  await submit(page, 'Publish');
  await expect(page.getByText(/^Published /)).toBeVisible();

  const week = new URL(page.url()).searchParams.get('week');
  // The break is after midnight.
  for (const [day, breakCount] of [
    [2, 0],
    [3, 1],
  ] as const) {
    await page.goto(`/schedule?week=${week}&day=${day}`);
    const bar = page.getByRole('img', { name: /^22:00–06:00, Break/ });
    const overhang = await bar.evaluate((svg) => {
      const { left, right } = svg.getBoundingClientRect();
      const parts = [...svg.querySelectorAll('rect')].map((it) => it.getBoundingClientRect());
      return Math.max(...parts.flatMap((it) => (it.width > 0 ? [left - it.left, it.right - right] : [])));
    });
    expect(overhang, `pixels beyond the time line on day ${day}`).toBeLessThan(1);
    await expect(bar.locator('.break:visible')).toHaveCount(breakCount);
  }
  await expectAccessible(page, { colorScheme: 'dark' });
});
