// A supervisor sees the floor change, finds an agent, and acts: each command arrives, with its reason.
import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { expect, readOnlyTest, test } from './support/fixtures';
import { addLargeFloor, LARGE_SETTINGS, seatLargeFloor } from './support/largeFloor';
import { clientFilterOf } from './support/navigation';
import { timeOut } from './support/outage';
import { FORMULA, HELIO, HOSTILE, MARKUP, MIRA, OLGA, SUPPORT, TASKS, VERA } from './support/scene';
import { until } from './support/until';

const DRILL = { Reason: 'drill' };

test.use({ settings: LARGE_SETTINGS });

test('a supervisor finds one agent of 5,000 by keyboard, listens, whispers, barges, stops and adds a skill', async ({
  cluster,
  phones,
  signIn,
}) => {
  await addLargeFloor(cluster);
  await seatLargeFloor(cluster, 50);
  await phones.seat(VERA);
  const supervisorsPhone = await phones.seat(OLGA);
  await until('the media node takes calls', () => phones.dial(SUPPORT.number));
  const page = await signIn('supervisor', '/floor');
  await page.getByRole('heading', { name: '52 of 5,004 signed in' }).waitFor();
  const rows = page.getByRole('table', { name: 'Agents' }).locator('tbody tr');
  expect(await rows.count(), 'only the rows in view are drawn').toBeLessThan(60);
  await page.keyboard.press('KeyF');
  await page.keyboard.type('schneider vera');
  await page.getByText('1 agent', { exact: true }).waitFor();
  await expect(rows).toContainText('Helio Mobile · Technical support');
  await page.getByRole('button', { name: 'Clear filters' }).focus();
  for (const key of ['KeyJ', 'Enter']) await page.keyboard.press(key);
  const panel = page.getByRole('region', { name: 'Vera Schneider' });
  await panel.getByText(/^\+49 171.*··· 77$/).waitFor();

  await page.keyboard.press('KeyL');
  await supervisorsPhone.connected();
  await panel.getByText('You are listening').waitFor();
  await page.keyboard.press('KeyW');
  await panel.getByText('You are whispering').waitFor();
  // The address holds search and panel, and the media node holds the mode.
  await page.reload();
  await expect(panel.getByRole('button', { name: 'Whisper' })).toHaveAttribute('aria-pressed', 'true');
  await expect(page.getByRole('searchbox', { name: 'Find an agent' })).toHaveValue('schneider vera');
  await page.keyboard.press('KeyB');
  await submit(page, 'Barge');
  await panel.getByText('You are in the call').waitFor();
  await expectAccessible(page);
  await page.keyboard.press('KeyS');
  await expect(panel.getByRole('button', { name: 'Stop' })).toBeHidden();
  await panel.getByText('On a call').waitFor();

  await panel.getByRole('button', { name: 'Change skills' }).click();
  await page.getByRole('dialog').getByRole('combobox').selectOption({ label: 'Helio refunds' });
  await submit(page, 'Change skills', { 'Level, 1 to 10': '7' });
  await panel.getByText('Helio refunds 7').waitFor();
  await page.keyboard.press('Escape');
  await expect(panel).toBeHidden();
});

/** Gives the scene's queue of tasks an alert after a second, and a waiting contact. */
async function longWait(cluster: Cluster): Promise<string> {
  await cluster.apply(cluster.document.replace("name: '=1+1',", '$& alerts: { wait: 1s },'));
  return cluster.openContact(HOSTILE, TASKS.id, MARKUP);
}

test('one supervisor acknowledges an alert for all, and an added agent gets the waiting contact @short', async ({
  cluster,
  signIn,
}) => {
  await cluster.add({
    agents: ["{ id: agt_tom, name: Tom, sip_user: '1100', sip_password: portal-test, channels: [{ channel: task }] }"],
  });
  await longWait(cluster);
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: 'agt_tom' });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: 'agt_tom' });
  const [page, other] = [await signIn('supervisor', '/floor'), await signIn('administrator', '/floor')];
  const wallboard = await signIn('supervisor', `/wallboard?client=${HOSTILE}`);
  await expect(wallboard.getByRole('row', { name: FORMULA }).locator('.missed')).toHaveText(/^\d+:\d\d$/);
  await page.getByRole('button', { name: 'Acknowledge for 15 min' }).click();
  await other.getByText('1 acknowledged').click();
  await other.getByText(/^Acknowledged by Olga Petrova until/).waitFor();
  await other.getByRole('button', { name: 'Reopen' }).click();

  await page.getByRole('list', { name: 'Alerts' }).getByRole('link', { name: 'Add agents' }).click();
  // The alert proposes agents who serve this client already, and Tom serves none.
  await page.waitForURL(/add=/);
  await clientFilterOf(page).selectOption('');
  await page.getByLabel('Select Tom').check();
  await page.getByRole('button', { name: 'Add to queue' }).click();
  await submit(page, 'Add to queue');
  await expect.poll(async () => (await cluster.agent('agt_tom')).slots[0]?.queueId).toBe(TASKS.id);
});

test('a supervisor of one team sees only its agents and their clients', async ({ cluster, signIn }) => {
  cluster.document = cluster.document.replace('name: Mira Lindt, sip_user', 'team: tem_refunds, $&');
  await cluster.add({
    teams: ['{ id: tem_refunds, name: Refunds team }'],
    people: ['{ login: tina, name: Tina, role: supervisor, teams: [tem_refunds] }'],
  });
  await longWait(cluster);
  await until('the alert is raised', async () => (await cluster.get('/v1/floor/alerts')).alerts.length);
  const page = await signIn({ login: 'tina' }, '/floor');
  await page.getByRole('heading', { level: 1, name: 'Nothing needs a decision' }).waitFor();
  await expect(page.getByRole('table', { name: 'Agents' }).getByRole('rowheader')).toHaveText(['Mira Lindt']);
  await page
    .getByRole('row', { name: /Refunds/ })
    .first()
    .waitFor();
  await expect(page.locator('body')).not.toContainText(FORMULA);
  await page.goto(`/${HOSTILE}/calls`);
  await expect(page.getByRole('link', { name: 'No. 1' }).or(page.getByText(MARKUP))).toHaveCount(0);
});

test('unreachable agents share one alert; a bulk action reports each refusal and can be undone', async ({
  cluster,
  signIn,
}) => {
  for (const { id: agent_id } of [VERA, MIRA]) {
    await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id, siteId: 'sit_portal' });
    await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id });
  }
  const page = await signIn('supervisor', '/floor?site=sit_portal');
  const alerts = page.getByRole('list', { name: 'Alerts' }).getByRole('listitem');
  await alerts
    .filter({ hasText: '2 agents in Portal are unreachable' })
    .getByRole('link', { name: 'Show the 2' })
    .click();
  await page.waitForURL(/state=unreachable/);
  await page.getByRole('button', { name: 'Clear filters' }).click();
  for (const name of ['Vera Schneider', 'Mira Lindt']) await page.getByLabel(`Select ${name}`).check();
  await page.getByText('2 selected').waitFor();
  await cluster.post('/v1/agents/{agent_id}:signOut', { agent_id: MIRA.id });
  await page.getByRole('button', { name: 'Set state' }).click();
  await page.getByLabel('Break reason').selectOption('training');
  await submit(page, 'Set state', DRILL);
  await page.getByText('1 of 2 changed').waitFor();
  await page.getByText('Mira Lindt: The agent is signed out.').waitFor();
  expect((await cluster.agent(VERA.id)).reason).toBe('training');
  await page.getByRole('button', { name: 'Undo for 1' }).click();
  await expect.poll(async () => (await cluster.agent(VERA.id)).activity).toBe('AGENT_ACTIVITY_READY');
});

readOnlyTest('without data the floor never says that all is well, nor shows zeros', async ({ signIn }) => {
  const page = await signIn('supervisor', `/floor?client=${HELIO}`, {
    prepare: (it) => timeOut(it, /floor\/figures|agents:watch/, 'reporting'),
  });
  await page.getByRole('heading', { level: 1, name: 'No data. Retrying' }).waitFor();
  await expect(page.getByRole('row', { name: /^Refunds/ })).toHaveText(/^Refunds[^\d]*0–{7}$/);
  await page.getByRole('button', { name: '– Available' }).waitFor();
});

test('a queue says why each contact waits, and is paused, resumed and moved from', async ({ cluster, signIn }) => {
  const contact_id = await longWait(cluster);
  const explained = () => cluster.get('/v1/contacts/{contact_id}/explain', { contact_id });
  const page = await signIn('supervisor', `/floor?client=${HOSTILE}`);
  const alerts = page.getByRole('list', { name: 'Alerts' }).getByRole('listitem');
  await alerts
    .filter({ hasText: `${MARKUP}, ${FORMULA}: 1 waiting` })
    .getByRole('link', { name: 'See who is waiting' })
    .click();
  await page.getByRole('cell', { name: 'No agent with the skills is signed in' }).waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await submit(page, 'Pause', DRILL);
  await page.getByText(/Paused by Olga Petrova: drill/).waitFor();
  await page.getByRole('cell', { name: 'The queue is paused' }).waitFor();
  await page.getByRole('link', { name: 'No. 1' }).click();
  await expect(page.locator('.releases')).toContainText(`${FORMULA} is resumed`);
  await page.getByRole('button', { name: 'Resume' }).click();
  await submit(page, 'Resume', DRILL);
  await expect(page.getByText(/Paused by .+: drill/)).toBeHidden();

  await page.getByRole('button', { name: 'Change priority' }).click();
  await submit(page, 'Change priority', { Priority: '-7', ...DRILL });
  expect((await explained()).priority).toBe(-7);
  await page.getByRole('button', { name: 'Move' }).click();
  await expect(page.getByRole('dialog').getByRole('option')).toHaveText(['Other tasks']);
  await submit(page, 'Move', DRILL);
  await page.getByText('No contact is waiting.').waitFor();
  expect((await explained()).queueId).not.toBe(TASKS.id);
});

test('the floor names the agent and the queue that are at a daily limit of calls', async ({ signIn }) => {
  const page = await signIn('supervisor', '/floor');
  await page.route(/\/floor\/alerts(\?|$)/, (route) => {
    const subject = { agentId: '', queueId: '', sinceMs: '1800000000000', limitMs: '0' };
    const alert = { siteId: '', acknowledgedBy: '', acknowledgedByName: '', acknowledgedUntilMs: '0' };
    const alerts = [
      { ...alert, kind: 'ALERT_KIND_NUMBER_CALL_LIMIT', subjects: [{ ...subject, queueId: SUPPORT.id }] },
      { ...alert, kind: 'ALERT_KIND_AGENT_CALL_LIMIT', subjects: [{ ...subject, agentId: OLGA.id }] },
    ];
    return route.fulfill({ json: { alerts, unavailableServices: [] } });
  });
  const alerts = page.getByRole('list', { name: 'Alerts' });
  await expect(alerts).toContainText(/Helio Mobile, .*: a number has reached its daily limit of calls/);
  await expect(alerts).toContainText(/1 agent has reached the daily limit of outbound calls.*Olga Petrova/);
});
