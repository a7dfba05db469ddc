// A supervisor sees the floor change, finds an agent, and acts: each command arrives, with its reason.
import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { timeOut } from './support/outage';
import { FORMULA, HELIO, HOSTILE, MARKUP, MIRA, OLGA, SUPPORT, TASKS, VERA } from './support/scene';

const DRILL = { Reason: 'drill' };

test('a supervisor finds an agent by keyboard, sees whose call it is, listens, whispers and barges', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  const supervisorsPhone = await phones.seat(OLGA);
  await phones.dial(SUPPORT.number);
  const page = await signIn('supervisor', '/floor');
  const row = page.getByRole('table', { name: 'Agents' }).locator('tbody tr', { hasText: 'Vera Schneider' });
  await expect(row).toContainText('Helio Mobile · Technical support');
  await page.keyboard.press('Slash');
  await page.keyboard.type('schneider vera');
  await page.getByText('1 agent', { exact: true }).waitFor();
  for (const key of ['Tab', 'KeyJ', 'Enter']) await page.keyboard.press(key);
  const panel = page.getByRole('region', { name: 'Vera Schneider' });
  await panel.getByText(/^\+49 171.*··· 77$/).waitFor();
  // The address holds search and panel.
  await page.reload();
  await panel.getByText('On a call').waitFor();
  await expect(page.getByRole('searchbox', { name: 'Find an agent' })).toHaveValue('schneider vera');

  const contact = { company_id: HELIO, contact_id: (await cluster.agent(VERA.id)).contactId };
  const listenings = async () => {
    const { facts } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', contact);
    return facts.filter((it) => it.name === 'ListeningBegan').length;
  };
  await page.keyboard.press('KeyL');
  await supervisorsPhone.connected();
  await expect.poll(listenings).toBe(1);
  await page.keyboard.press('KeyW');
  await panel.getByText(/^Whisper to Vera Schneider requested/).waitFor();
  await page.keyboard.press('KeyB');
  await submit(page, 'Barge');
  await expect.poll(listenings).toBe(3);
  await expectAccessible(page);
  await page.keyboard.press('Escape');
  await expect(panel).toBeHidden();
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
  await alerts.filter({ hasText: '2 agents are unreachable' }).getByRole('link', { name: 'Show the 2' }).click();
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

test('without data the floor never says that all is well, nor shows zeros', async ({ signIn }) => {
  const page = await signIn('supervisor', `/floor?client=${HELIO}`, {
    prepare: (it) => timeOut(it, /\/report\?|agents:watch/, 'reporting'),
  });
  await page.getByRole('heading', { level: 1, name: 'No data. Retrying' }).waitFor();
  await expect(page.getByRole('row', { name: /^Refunds/ }).getByRole('cell')).toHaveText(['0', ...Array(7).fill('–')]);
  await page.getByRole('button', { name: '– Available' }).waitFor();
});

test('a queue says why each contact waits, and is paused, resumed and moved from', async ({ cluster, signIn }) => {
  const contact_id = await cluster.openContact(HOSTILE, TASKS.id, MARKUP);
  const explained = () => cluster.get('/v1/contacts/{contact_id}/explain', { contact_id });
  const page = await signIn('supervisor', `/floor?wait=0&client=${HOSTILE}`);
  const alerts = page.getByRole('list', { name: 'Alerts' }).getByRole('listitem');
  await alerts
    .filter({ hasText: `${MARKUP}, ${FORMULA}: 1 waiting` })
    .getByRole('link')
    .click();
  await page.getByRole('cell', { name: 'No agent with the skills is signed in' }).waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await submit(page, 'Pause', DRILL);
  await page.getByText(/Paused by .+: drill/).waitFor();
  await page.getByRole('cell', { name: 'The queue is paused' }).waitFor();
  await page.getByRole('button', { name: 'Resume' }).click();
  await submit(page, 'Resume', DRILL);
  await expect(page.getByText(/Paused by .+: drill/)).toBeHidden();

  await page.getByRole('link', { name: 'No. 1' }).click();
  await page.getByRole('button', { name: 'Change priority' }).click();
  await submit(page, 'Change priority', { Priority: '-7', ...DRILL });
  expect((await explained()).priority).toBe(-7);
  await page.getByRole('button', { name: 'Move' }).click();
  await expect(page.getByRole('dialog').getByRole('option')).toHaveText(['Other tasks']);
  await submit(page, 'Move', DRILL);
  await page.getByText('No contact is waiting.').waitFor();
  expect((await explained()).queueId).not.toBe(TASKS.id);
});
