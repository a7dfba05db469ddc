// A supervisor sees the floor change, finds an agent, and acts: each command arrives, with its reason.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { ask, launch, open } from './portal.js';
import {
  AGENT,
  agentView,
  closeTask,
  command,
  COMPANY,
  define,
  dial,
  FORMULA,
  HELIO,
  MARKUP,
  MIRA,
  OLGA,
  openAs,
  openTask,
  QUEUE,
  seat,
  signOut,
  SUPPORT,
  until,
  VERA,
} from './scene.js';
import { sound } from './sound.js';

let browser;
before(async () => {
  await define();
  browser = await launch();
});
after(() => browser?.close());

/** Fills in a dialog's reason and name, and does what it says. */
async function decide(page, name) {
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reason', { exact: true }).fill('drill');
  await dialog.getByLabel('Your name').fill('Ines');
  await dialog.getByRole('button', { name, exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
}

const alerts = (page) => page.getByRole('list', { name: 'Alerts' }).getByRole('listitem');
const rows = (page) => page.getByRole('table', { name: 'Agents' }).locator('tbody tr[data-index]');

test('a supervisor finds an agent by keyboard, sees whose call it is, listens, whispers and barges', async (t) => {
  const [, supervisorsPhone] = [await seat(t, VERA), await seat(t, OLGA)];
  await dial(t, SUPPORT);
  const { page, troubles, context } = await openAs(browser, OLGA.login, '/floor');
  t.after(() => context.close());
  await rows(page).filter({ hasText: 'Vera Schneider' }).getByText('Helio Mobile · Technical support').waitFor();
  await page.keyboard.press('Slash');
  await page.keyboard.type('schneider vera');
  await page.getByText('1 agent', { exact: true }).waitFor();
  for (const key of ['Tab', 'KeyJ', 'Enter']) await page.keyboard.press(key);
  const panel = page.getByRole('region', { name: 'Vera Schneider' });
  await panel.getByText(/^\+49 171.*··· 77$/).waitFor();
  // The address holds search and panel.
  await page.reload();
  await panel.getByText('On a call').waitFor();
  assert.equal(await page.getByRole('searchbox', { name: 'Find an agent' }).inputValue(), 'schneider vera');

  const { contactId } = await agentView(VERA.id);
  const listenings = async () => {
    const { facts } = await ask(`/v1/companies/${HELIO}/contacts/${contactId}`);
    return facts.filter((it) => it.name === 'ListeningBegan').length;
  };
  await page.keyboard.press('KeyL');
  await supervisorsPhone.connected();
  await until('the supervisor listens', async () => (await listenings()) === 1);
  await page.keyboard.press('KeyW');
  await panel.getByText(/^Whisper to Vera Schneider requested/).waitFor();
  await page.keyboard.press('KeyB');
  await page.getByRole('dialog').getByRole('button', { name: 'Barge' }).click();
  await until('the supervisor has changed sides twice', async () => (await listenings()) === 3);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await sound(page);
  await page.keyboard.press('Escape');
  await panel.waitFor({ state: 'detached' });
  assert.deepEqual(troubles, []);
});

test('unreachable agents share one alert; a bulk action reports each refusal and can be undone', async (t) => {
  for (const id of [VERA.id, MIRA.id, AGENT]) await signOut(id);
  for (const { id } of [VERA, MIRA]) {
    t.after(() => signOut(id));
    await command(id, 'signIn', { siteId: 'sit_portal' });
    await command(id, 'goReady');
  }
  const { page, troubles, context } = await open(browser, { at: '/floor?site=sit_portal' });
  t.after(() => context.close());
  await alerts(page).filter({ hasText: '2 agents are unreachable' }).getByRole('link', { name: 'Show the 2' }).click();
  await page.waitForURL(/state=unreachable/);
  await page.getByRole('button', { name: 'Clear filters' }).click();
  for (const name of ['Vera Schneider', 'Mira Lindt']) await page.getByLabel(`Select ${name}`).check();
  await page.getByText('2 selected').waitFor();
  await signOut(MIRA.id);
  await page.getByRole('button', { name: 'Set state' }).click();
  await page.getByLabel('Break reason').selectOption('training');
  await decide(page, 'Set state');
  await page.getByText('1 of 2 changed').waitFor();
  await page.getByText('Mira Lindt: The agent is signed out.').waitFor();
  assert.equal((await agentView(VERA.id)).reason, 'training');
  await page.getByRole('button', { name: 'Undo for 1' }).click();
  await until('Vera is ready again', async () => (await agentView(VERA.id)).activity === 'AGENT_ACTIVITY_READY');
  assert.deepEqual(troubles, []);
});

test('without data the floor never says that all is well, nor shows zeros', async (t) => {
  const late = { status: 504, detail: 'reporting did not answer in time', reason: 'DEADLINE_EXCEEDED' };
  const prepare = (page) =>
    page.route(/\/report\?|agents:watch/, (route) => route.fulfill({ status: 504, json: late }));
  const { page, context } = await open(browser, { at: `/floor?client=${HELIO}`, prepare });
  t.after(() => context.close());
  await page.getByRole('heading', { level: 1, name: 'No data. Retrying' }).waitFor();
  const refunds = page.getByRole('row', { name: /^Refunds/ });
  await refunds.waitFor();
  assert.deepEqual(await refunds.getByRole('cell').allTextContents(), ['0', ...Array(7).fill('–')]);
  await page.getByRole('button', { name: '– Available' }).waitFor();
});

test('a queue says why each contact waits, and is paused, resumed and moved from', async (t) => {
  const contact = await openTask();
  t.after(() => closeTask(contact));
  const { page, troubles, context } = await open(browser, { at: `/floor?wait=0&client=${COMPANY}` });
  await alerts(page)
    .filter({ hasText: `${MARKUP}, ${FORMULA}: 1 waiting` })
    .getByRole('link')
    .click();
  await page.getByRole('cell', { name: 'No agent with the skills is signed in' }).waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await decide(page, 'Pause');
  await page.getByText('Paused by Ines: drill').waitFor();
  await page.getByRole('cell', { name: 'The queue is paused' }).waitFor();
  await page.getByRole('button', { name: 'Resume' }).click();
  await decide(page, 'Resume');
  await page.getByText('Paused by Ines: drill').waitFor({ state: 'detached' });

  await page.getByRole('link', { name: 'No. 1' }).click();
  await page.getByRole('button', { name: 'Change priority' }).click();
  await page.getByLabel('Priority', { exact: true }).fill('-7');
  await decide(page, 'Change priority');
  assert.equal((await ask(`/v1/contacts/${contact}/explain`)).priority, -7);
  await page.getByRole('button', { name: 'Move' }).click();
  assert.deepEqual(await page.getByRole('dialog').getByRole('option').allTextContents(), ['Other tasks']);
  await decide(page, 'Move');
  await page.getByText('No contact is waiting.').waitFor();
  assert.notEqual((await ask(`/v1/contacts/${contact}/explain`)).queueId, QUEUE);
  assert.deepEqual(troubles, []);
  await context.close();
});
