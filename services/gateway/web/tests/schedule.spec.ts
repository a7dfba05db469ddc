// A supervisor plans a shift against the work rules and publishes it; the agent sees it.
import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { SUPPORT } from './support/scene';

test('a shift that breaks a rule is named, and a legal one reaches its agent @short', async ({ cluster, signIn }) => {
  const planning = `operator:
  staff_groups: [{ id: stg_helio, name: Helio, queues: [${SUPPORT.id}] }]
  rosters: { work_rules: [{ id: wrk_germany, preset: germany }] }\n`;
  await cluster.apply(cluster.document.replace('operator:\n', planning));
  const page = await signIn('supervisor', '/schedule?view=edit');
  await page.getByRole('button', { name: 'Next week' }).click();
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
