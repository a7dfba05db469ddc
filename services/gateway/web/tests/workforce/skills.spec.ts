// A planner finds the day on which a small skill has no agent, although the group has more agents than it needs.
import { parseDate } from '@internationalized/date';

import { expectAccessible } from '../support/axe';
import type { Cluster } from '../support/cluster';
import { expect, test } from '../support/fixtures';
import { HELIO, MIRA, REFUNDS } from '../support/scene';
import { addStaffGroup, GROUP, historyLines, importHistory, laterWeek, publishShifts, ROSTER } from './rosters';

const [TUESDAY, FRIDAY, SATURDAY] = [1, 4, 5];
const SUPPORTERS = ['Anna', 'Ben', 'Carla', 'Dirk', 'Emma', 'Finn', 'Greta', 'Hans'];
const idOf = (name: string) => `agt_${name.toLowerCase()}`;

interface Plan {
  /** The skills of each further agent, by name. */
  agents: [string, string][];
  /** A half-hour's calls and their handle time in seconds. */
  support: string;
  refunds: string;
  /** The agents who work on a day. */
  working: (day: number) => string[];
  shortfallCount: number;
}

/** Support has one agent on Tuesday, and else eight. Refunds has Mira, except on Saturday. Vera and Nina have no shifts. */
const WITH_GAPS: Plan = {
  agents: [...SUPPORTERS.map((it): [string, string] => [it, 'skl_portal-h1']), ['Nina', 'skl_portal-h2']],
  support: '60,60',
  refunds: '2,60',
  working: (day) => [
    ...SUPPORTERS.slice(0, day === TUESDAY ? 1 : undefined).map(idOf),
    ...(day === SATURDAY ? [] : [MIRA.id]),
  ],
  shortfallCount: 2,
};

/** Publishes a week with calls and shifts from 09:00 to 17:00, and returns its dates. */
async function publishWeek(cluster: Cluster, plan: Plan): Promise<(day: number) => string> {
  const date = laterWeek();
  const agent = (name: string, skill: string) =>
    `{ id: ${idOf(name)}, name: ${name}, sip_user: ${name}, sip_password: portal-test, skills: [${skill}] }`;
  const agents = plan.agents.map(([name, skills]) => agent(name, skills));
  await addStaffGroup(cluster, "{ shift_templates: [{ starts: '09:00', length: 8h }] }", agents);

  await importHistory(cluster, HELIO, historyLines(plan.support, plan.refunds));

  const shifts = [0, 1, 2, 3, 4, 5, 6].flatMap((day) =>
    plan.working(day).map((id) => `${id},${date(day)},09:00,17:00`),
  );
  await publishShifts(cluster, date(0), shifts);
  await expect
    .poll(async () => {
      const { neededCount, shortfallCount } = await cluster.get(ROSTER, { staff_group_id: GROUP, week: date(0) });
      return neededCount.length > 0 && shortfallCount;
    })
    .toBe(plan.shortfallCount);
  return date;
}

test('a skill without an agent is named first, charted, offered and played @short', async ({ cluster, signIn }) => {
  const date = await publishWeek(cluster, WITH_GAPS);
  const page = await signIn('administrator', `/schedule?week=${date(0)}&skill=que_gone`);
  const verdict = page.getByRole('heading', { level: 1 });
  const choice = page.getByRole('group', { name: 'Skill' }).getByRole('button');
  const days = page.getByRole('region', { name: 'Agents needed and scheduled' }).getByRole('listitem');
  const saturday = days.nth(SATURDAY).getByRole('img');
  const gap = 'No agent for Helio refunds, Sat 09:00 to 17:00';

  await test.step('an unknown skill shows all, with the gap before the larger shortfall', async () => {
    await expect(verdict).toHaveText(gap);
    await expect(page.getByRole('list', { name: 'Other shortfalls' })).toContainText(
      /agents short for Helio support, Tue 09:00 to 17:00/,
    );
    await expect(choice).toHaveText([
      'All skills 2 shortfalls',
      'Helio refunds 8 h without an agent',
      /^Helio support \d+ agent-hours short$/,
    ]);
    await expect(choice.first()).toHaveAttribute('aria-pressed', 'true');
    await expect(saturday).toHaveAccessibleName('Up to 8 on queue, up to 1 short');
    await expect(days.nth(SATURDAY).locator('.fill-missed')).toBeVisible();
    await expect(days.first()).toContainText('forecast');
    await expectAccessible(page);
  });

  await test.step('a skill has its own shortfalls, chart and agents', async () => {
    await choice.filter({ hasText: 'Helio support' }).click();
    await expect(verdict).toHaveText(/agents short for Helio support, Tue/);
    await expect(saturday).toHaveAccessibleName('Up to 8 on queue, up to 0 short');
    await choice.filter({ hasText: 'Helio refunds' }).click();
    await expect(page).toHaveURL(new RegExp(`skill=${REFUNDS.id}`));
    await page.reload();
    await expect(verdict).toHaveText(gap);
    await expect(saturday).toHaveAccessibleName('Up to 0 on queue, up to 1 short');
    await expect(days.nth(SATURDAY).locator('b')).toHaveText('0% expected');
    await expect(days.first()).not.toContainText('forecast');
    await expect(page.getByRole('list', { name: 'Other shortfalls' })).toBeHidden();
    await expect(page.getByRole('rowheader')).toHaveText([/^Mira Lindt/]);
  });

  await test.step('only its agents are offered the extra shift', async () => {
    const offer = page.locator('section', { has: page.getByRole('heading', { name: /^Cover Sat/ }) });
    await expect(offer.locator('label')).toHaveText(['Nina', 'Mira Lindt']);
  });

  await test.step('a request names the skill that it would leave without an agent', async () => {
    await cluster.post('/v1/agents/{agent_id}/leave', { agent_id: MIRA.id, firstDate: date(0), lastDate: date(0) });
    await page.reload();
    await expect(page.getByText(/^Would leave no agent for Helio refunds, Mon.* 09:00 to 17:00/)).toBeVisible();
  });

  await test.step('what-if names the skill, although its client passes', async () => {
    await page.goto(`/schedule/what-if?day=${date(FRIDAY)}`);
    await page.getByLabel('Number of days').fill('2');
    await page.getByRole('button', { name: 'Play', exact: true }).click();
    await expect(page.getByRole('heading', { name: 'the skill Helio refunds misses its service level' })).toBeVisible();
    const rows = page.getByRole('table', { name: 'Service level by skill' }).locator('tbody tr');
    await expect(rows.locator('td:first-child')).toHaveText(['Helio refunds', 'Helio support']);
    await expect(rows.first()).toContainText(`0.0% below the target ${parseDate(date(SATURDAY)).day} `);
    await expect(rows.last()).not.toContainText('below the target');
    await expectAccessible(page);
  });
});

test('a covered skill whose agents a larger queue keeps busy is named', async ({ cluster, signIn }) => {
  // Twenty erlangs and one: 27 agents are enough, and so are three of them for refunds.
  const names = Array.from({ length: 27 }, (_, nth) => `Agent${nth}`);
  const date = await publishWeek(cluster, {
    agents: names.map((name, nth) => [name, nth < 3 ? 'skl_portal-h1, skl_portal-h2' : 'skl_portal-h1']),
    support: '60,600',
    refunds: '3,600',
    working: () => names.map(idOf),
    shortfallCount: 0,
  });
  const page = await signIn('administrator', `/schedule?week=${date(0)}`);
  await expect(
    page.getByText(/^Helio refunds has the agents that it needs, but is expected to reach \d+%/),
  ).toBeVisible();
  await expectAccessible(page);
});
