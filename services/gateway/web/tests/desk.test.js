// An agent's day at the desk, with real calls: results and notes are never lost, and callers are transferred.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { ask, launch, open } from './portal.js';
import {
  agentView,
  CHATS,
  command,
  define,
  dial,
  HELIO,
  MARKUP,
  MIRA,
  openAs,
  openContact,
  REFUNDS,
  seat,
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

const AWAY = { status: 503, detail: 'agent-state does not answer now', reason: 'UNAVAILABLE' };
const fail = (page, url) => page.route(url, (route) => route.fulfill({ status: 503, json: AWAY }));

/** The desk of an agent that signed in as a person. The test fails if the page had a script error. */
async function deskOf(t, agent) {
  const { page, troubles, context } = await openAs(browser, agent.login, '/desk');
  t.after(async () => {
    await context.close();
    assert.deepEqual(troubles, []);
  });
  return page;
}

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const shown = (page, text) => page.getByText(text, { exact: true }).first().waitFor();
const noteOf = (page) => page.getByRole('textbox', { name: 'Note', exact: true });
const noteIs = (page, text) => until(`the note is “${text}”`, async () => (await noteOf(page).inputValue()) === text);
const saved = (page) => page.getByText(/^Saved/).waitFor();
const contactOf = (agent) => until('the agent has a contact', async () => (await agentView(agent.id)).contactId);

/** The result and the notes that reporting has of a contact, once it has a result. */
async function stored(contact) {
  const read = () => ask(`/v1/companies/${HELIO}/contacts/${contact}`);
  const { wrapUpCode, notes } = await until('the result is stored', () => read().then((it) => it.wrapUpCode && it));
  return [wrapUpCode, ...notes.map((it) => it.text)];
}

test('result, note and recording state survive an outage, a reload, a second tab and another page', async (t) => {
  const phone = await seat(t, VERA);
  phone.autoAnswer = false;
  const page = await deskOf(t, VERA);
  const caller = await dial(t, SUPPORT);
  await shown(page, 'Incoming call. Answer on your phone.');
  await until('the title names the call', async () => (await page.title()).startsWith('Incoming call: Helio Mobile'));
  await phone.answer();
  const contact = await contactOf(VERA);
  const work = page.getByRole('region', { name: 'Helio Mobile' });
  // What an operator types stays text, unless it is one of the few forms of a script.
  await work.getByText(MARKUP).filter({ hasText: 'customer number' }).waitFor();
  assert.deepEqual(await work.getByRole('link').allTextContents(), ['Prices']);

  await shown(page, 'Recording');
  await page.keyboard.press('Alt+KeyR');
  await shown(page, 'Recording paused');
  await page.getByLabel('Plan sold').check();
  await saved(page);
  await fail(page, /:saveWrapUpDraft/);
  await page.keyboard.press('Alt+KeyN');
  await page.keyboard.type('Wants the large plan');
  await page.getByText('Not saved yet (agent-state does not answer now). Retrying.').waitFor();
  await page.reload();
  await noteIs(page, 'Wants the large plan');
  await shown(page, 'Recording paused');
  await page.unrouteAll();
  await saved(page);
  await sound(page);

  const second = await page.context().newPage();
  await second.goto('/desk');
  await noteIs(second, 'Wants the large plan');
  assert.equal(await second.getByLabel('Plan sold').isChecked(), true);
  await noteOf(second).fill('Wants the large plan from May');
  await saved(second);
  await noteIs(page, 'Wants the large plan from May');
  await Promise.all([second.waitForRequest(/:keepSession$/), second.goto('/nowhere')]);
  await second.getByRole('region', { name: 'Current contact' }).getByText('Call in progress').waitFor();
  await second.close();

  await fail(page, /\/agents\/[^/]+\/contacts\//);
  await press(page, 'Resume recording');
  await shown(page, 'Recording state unknown');
  await page.unrouteAll();
  await shown(page, 'Recording');

  await press(page, 'Schedule a callback');
  await page.getByLabel('Assign it to me').check();
  const scheduled = page.waitForResponse(/\/callbacks$/);
  await page.getByRole('dialog').getByRole('button', { name: 'Schedule a callback' }).click();
  await work.getByText(/^Scheduled for /).waitFor();
  await ask(`/v1/companies/${HELIO}/contacts/${(await (await scheduled).json()).contactId}:close`, { body: {} });

  await press(page, 'lunch');
  await shown(page, 'A break follows: lunch.');
  await caller.hangUp();
  await press(page, 'Extend by 30 s');
  await page.getByText(/^10:[0-3]\d left$/).waitFor();
  await press(page, 'Finish wrap-up');
  await shown(page, 'Break: lunch');
  assert.deepEqual(await stored(contact), ['sold', 'Wants the large plan from May']);
});

test('result and note outlast the sign-in and the wrap-up; a note that came too late stays on the desk', async (t) => {
  await seat(t, MIRA);
  const page = await deskOf(t, MIRA);
  const caller = await dial(t, REFUNDS);
  await page.getByLabel('Problem solved').check();
  await saved(page);
  const contact = await contactOf(MIRA);
  await fail(page, /:saveWrapUpDraft/);
  await noteOf(page).fill('Refund');
  await page.context().clearCookies();
  await page.getByLabel('Password').waitFor();
  await page.unrouteAll();
  await page.goto(`/#link=${(await ask('/session/links', { body: { login: MIRA.login } })).link}`);
  await saved(page);
  await fail(page, /:saveWrapUpDraft/);
  await noteOf(page).fill('Refund of 64 euros');
  await caller.hangUp();
  await shown(page, 'Waiting for the next contact');
  assert.deepEqual(await stored(contact), ['solved', 'Refund']);
  await page.unrouteAll();
  await page.reload();
  const notice = page.getByRole('alert').filter({ hasText: 'the contact ended before' });
  await notice.getByText('Refund of 64 euros').waitFor();
  await press(notice, 'Dismiss');
  await notice.waitFor({ state: 'detached' });
});

test('two chats keep their own results, through Complete and the end of the shift; a call goes on top', async (t) => {
  await seat(t, VERA);
  const page = await deskOf(t, VERA);
  const list = page.getByRole('region', { name: 'My work' }).getByRole('listitem');
  const chats = [];
  for (const [subject, result] of [
    ['Roaming', 'Plan sold'],
    ['Lost SIM', 'Problem solved'],
  ]) {
    chats.push(await openContact(HELIO, CHATS.id, subject));
    await list.filter({ hasText: subject }).filter({ hasText: 'Chat offered' }).click();
    await page.keyboard.press('Alt+KeyA');
    await page.getByLabel(result).check();
    await noteOf(page).fill(`About ${subject}`);
  }
  const caller = await dial(t, SUPPORT);
  await list.first().getByText('Call in progress').waitFor();
  await page.keyboard.press('Alt+Digit2');
  await page.getByRole('region', { name: 'Current contact' }).getByText('Call in progress').waitFor();
  assert.equal(await page.getByLabel('Plan sold').isChecked(), true);
  await press(page, 'Complete');
  assert.deepEqual(await stored(chats[0]), ['sold', 'About Roaming']);

  const call = (await agentView(VERA.id)).slots.find((it) => it.queueId === SUPPORT.id).contactId;
  await caller.hangUp();
  await list.filter({ hasText: 'Lost SIM' }).click();
  await press(page, 'Complete');
  assert.deepEqual(await stored(chats[1]), ['solved', 'About Lost SIM']);
  await shown(page, 'Choose the result first.');
  await page.getByLabel('Problem solved').check();
  await noteOf(page).fill('Last call of the day');
  await press(page, 'End shift');
  await shown(page, 'Your shift has not started');
  assert.deepEqual(await stored(call), ['solved', 'Last call of the day']);
});

test('an agent consults a colleague, makes a conference and completes the transfer; it goes on to a queue', async (t) => {
  const [, mirasPhone] = [await seat(t, VERA), await seat(t, MIRA)];
  mirasPhone.autoAnswer = false;
  const [vera, mira] = [await deskOf(t, VERA), await deskOf(t, MIRA)];
  await dial(t, SUPPORT);
  await vera.getByLabel('Problem solved').check();
  await noteOf(vera).fill('Charged twice');
  await vera.keyboard.press('Alt+KeyT');
  const search = vera.getByRole('searchbox', { name: 'Name, queue or +number' });
  await search.fill('+49 900 1234567');
  await search.press('Enter');
  await shown(vera, 'Agents may not call this number.');
  await search.fill('lindt');
  await sound(vera);
  await search.press('Enter');
  await shown(vera, 'Calling Mira Lindt. The caller is on hold');
  await mirasPhone.answer();
  await shown(vera, 'Consulting Mira Lindt. The caller is on hold');
  await vera.reload();
  await shown(mira, 'Vera Schneider is consulting you. The caller is on hold');
  await shown(mira, 'Charged twice');
  await press(vera, 'Conference');
  await shown(vera, 'Conference with the caller and Mira Lindt');
  await press(vera, 'Complete transfer');
  await press(vera, 'Finish wrap-up');
  await shown(vera, 'Waiting for the next contact');

  const contact = await contactOf(MIRA);
  await press(mira, 'Transfer');
  await press(mira, 'Queues');
  const directory = mira.getByRole('region', { name: 'Transfer or consult' });
  // Neither another client's queues nor the chat queue can take this caller.
  assert.deepEqual(await directory.locator('.destination > :first-child').allTextContents(), [
    'Refunds',
    'Technical support',
  ]);
  await directory.getByRole('button', { name: /^Technical support/ }).click();
  await press(directory, 'Transfer now');
  await shown(vera, 'Call in progress');
  assert.equal(await contactOf(VERA), contact);
});

test('a state that is chosen during an outage arrives after it, and an agent calls a customer', async (t) => {
  await seat(t, VERA);
  await command(VERA.id, 'signOut');
  const page = await deskOf(t, VERA);
  await press(page, 'Start shift');
  await fail(page, /:goReady/);
  await press(page, 'Available');
  await page.getByText(/Not sent yet: Available.*agent-state does not answer now/).waitFor();
  await page.unrouteAll();
  await shown(page, 'Waiting for the next contact');

  await press(page, 'New call');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('For the queue').selectOption({ label: 'Technical support' });
  await dialog.getByLabel('Number').fill('+49 900 1234567');
  await press(dialog, 'New call');
  await dialog
    .getByRole('alert')
    .getByText(/may not call|no rule/)
    .waitFor();
  await dialog.getByLabel('Number').fill('+49 30 23125 777');
  await press(dialog, 'New call');
  await page.getByRole('region', { name: 'Helio Mobile' }).getByText('Call in progress').waitFor();
});

test('looking at an agent’s desk does not keep that agent’s session alive', async (t) => {
  await seat(t, VERA);
  const requests = [];
  const prepare = (page) => page.on('request', (request) => requests.push(request.url()));
  const { page, context } = await open(browser, { at: `/desk?agent=${VERA.id}`, prepare });
  t.after(() => context.close());
  await press(page, 'coffee');
  await shown(page, 'Break: coffee');
  assert.deepEqual(
    requests.filter((url) => url.endsWith(':keepSession')),
    [],
  );
});
