// An agent's day at the desk, with real calls.
import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { fail } from './support/outage';
import { CHATS, HELIO, MARKUP, MIRA, OLGA, REFUNDS, SUPPORT, VERA } from './support/scene';
import { until } from './support/until';

const button = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
const shown = (within: Page | Locator, text: string) =>
  expect(within.getByText(text, { exact: true }).first()).toBeVisible();
const noteOf = (page: Page) => page.getByRole('textbox', { name: 'Note', exact: true });
const saved = (page: Page) => expect(page.getByText(/^Saved/)).toBeVisible();
const searchOf = (page: Page) => page.getByRole('searchbox', { name: /^Name, team/ });

/** Presses the shortcut of a control, once the control can be used. */
async function shortcut(page: Page, key: string) {
  await page.locator(`[data-key="Alt+${key}"]:enabled:not([aria-disabled=true])`).first().waitFor();
  await page.keyboard.press(`Alt+${/\d/.test(key) ? 'Digit' : 'Key'}${key}`);
}

const contactOf = (cluster: Cluster, contact_id: string) =>
  cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', { company_id: HELIO, contact_id });

/** The result and the notes that reporting has of a contact, once it has a result. */
async function stored(cluster: Cluster, contact: string) {
  const read = () => contactOf(cluster, contact).then((it) => it.wrapUpCode !== '' && it);
  const { wrapUpCode, notes } = await until('the result is stored', read);
  return [wrapUpCode, ...notes.map((it) => it.text)];
}

test('by keyboard alone, a call is answered, muted, held, consulted on and transferred @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  const [verasPhone, mirasPhone] = [await phones.register(VERA), await phones.seat(MIRA)];
  verasPhone.autoAnswer = mirasPhone.autoAnswer = false;
  const [vera, mira] = [await signIn('agent'), await signIn({ login: MIRA.login })];
  await shortcut(vera, 'G');
  await button(vera, 'End shift').waitFor();
  await shortcut(vera, 'G');
  await shown(vera, 'Waiting for the next contact');

  const caller = await phones.dial(SUPPORT.number);
  await expect(vera).toHaveTitle(/^Incoming call: Helio Mobile/);
  await shortcut(vera, 'A');
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  const call = async () => (await cluster.get('/v1/agents/{agent_id}/call', { agent_id: VERA.id })).call;
  await noteOf(vera).waitFor();
  await shortcut(vera, 'N');
  await vera.keyboard.type('Charged twice');
  await vera.keyboard.press('Shift+Tab');
  await vera.keyboard.press('Space');

  await shortcut(vera, 'K');
  await vera.getByRole('textbox', { name: 'Type or paste digits' }).pressSequentially('47#');
  await expect.poll(() => caller.digits).toBe('47#');
  await vera.keyboard.press('Escape');
  await expect(button(vera, 'Keypad')).toBeFocused();

  await shortcut(vera, 'M');
  await shortcut(vera, 'H');
  await expect.poll(call).toMatchObject({ muted: true, held: true });
  await vera.reload();
  for (const name of ['Mute', 'Hold']) await expect(button(vera, name)).toHaveAttribute('aria-pressed', 'true');
  await shortcut(vera, 'M');
  await shortcut(vera, 'H');
  await expect.poll(call).toMatchObject({ muted: false, held: false });

  await shortcut(vera, 'T');
  await searchOf(vera).pressSequentially('refunds');
  const directory = vera.getByRole('region', { name: 'Transfer or consult' });
  // Mira is found by her skill. Neither another client's queues nor the chat queue can take this caller.
  await expect(directory.getByRole('listitem')).toHaveText([
    /^Mira LindtAvailable/,
    /^Refundsnone waiting1 of 1 agent available/,
  ]);
  await expectAccessible(vera);
  await vera.keyboard.press('Enter');
  const consultation = vera.getByRole('group', { name: /^(Consultation|Conference)$/ });
  await expect(consultation).toContainText('Mira Lindt ringing');
  await shortcut(mira, 'A');
  await shown(mira, 'Vera Schneider is consulting you');
  await shown(mira, 'Charged twice');
  await vera.reload();
  await expect(consultation).toContainText('+49 1713920077 on holdMira Lindt on the line');
  await shortcut(vera, 'S');
  await expect(consultation).toContainText('+49 1713920077 on the lineMira Lindt on hold');
  await shortcut(vera, 'C');
  await expect(consultation).toContainText('+49 1713920077 on the lineMira Lindt on the line');
  await expectAccessible(vera, { colorScheme: 'dark' });
  await shortcut(vera, 'T');
  await shortcut(vera, 'W');
  await shown(vera, 'Waiting for the next contact');

  await expect(button(mira, 'Hold')).toBeEnabled();
  await shortcut(mira, 'X');
  await button(mira, 'Press again').waitFor();
  expect(caller.inCall).toBe(true);
  await shortcut(mira, 'X');
  await expect.poll(() => caller.inCall).toBe(false);
  expect(await stored(cluster, contactId)).toEqual([expect.stringMatching(/^sol(d|ved)$/), 'Charged twice']);

  await vera.goto('/my-day');
  await expect(vera.getByRole('table', { name: 'My contacts' })).toContainText(
    /Technical support.*, transferredCharged twice/,
  );
  await expect(vera.locator('.figures div', { hasText: 'handled' })).toHaveText('handled1');
  await expectAccessible(vera);
});

test('a consultation is refused or missed, a third party is added, and the caller goes on to a queue', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  await phones.register(OLGA);
  const mirasPhone = await phones.seat(MIRA);
  [mirasPhone.autoAnswer, mirasPhone.remoteAnswer] = [false, false];
  const [vera, mira] = [await signIn('agent'), await signIn({ login: MIRA.login })];
  await phones.dial(SUPPORT.number);
  const choose = async (search: string, key = 'Enter') => {
    await searchOf(vera).fill(search);
    await searchOf(vera).press(key);
  };
  await shortcut(vera, 'T');
  await choose('+49 900 1234567');
  await shown(vera, 'Agents may not call this number.');
  await choose('olga');
  await shown(vera, 'This colleague is on a break or signed out.');
  await choose('lindt');
  await shown(mira, 'Answer on your phone.');
  await button(mira, 'Decline').click();
  await shown(vera, 'Mira Lindt did not answer. You are back with the caller.');

  await shortcut(vera, 'C');
  await choose('+49 30 23125 777');
  await expect(vera.getByRole('group', { name: 'Conference' })).toContainText('+49 3023125777 on the line');
  await button(vera, 'Drop the third party').click();
  await expect.poll(() => phones.carrier.inCall).toBe(false);

  const { contactId } = await cluster.agent(VERA.id);
  await shortcut(vera, 'T');
  await vera.getByRole('button', { name: /^Queues/ }).click();
  await choose('refunds', 'Shift+Enter');
  await button(vera, 'Finish wrap-up').waitFor();
  await mirasPhone.answer();
  expect(await cluster.slot(MIRA.id, 'TALKING')).toMatchObject({ contactId, queueId: REFUNDS.id });
});

test('result, note and recording state survive an outage, a reload, a second tab and another page', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  const page = await signIn('agent');
  const caller = await phones.dial(SUPPORT.number);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  const work = page.getByRole('region', { name: 'Helio Mobile' });
  // What an operator types stays text, unless it is one of the few forms of a script.
  await work.getByText(MARKUP).filter({ hasText: 'customer number' }).waitFor();
  await expect(work.getByRole('link')).toHaveText(['Prices']);

  await shown(page, 'Recording');
  await shortcut(page, 'R');
  await shown(page, 'Recording paused');
  await page.getByLabel('Plan sold').check();
  await saved(page);
  await fail(page, /:saveWrapUpDraft/);
  await noteOf(page).fill('Wants the large plan');
  await shown(page, 'Not saved yet (agent-state does not answer now). Retrying.');
  await fail(page, /call:watch/, 'media');
  await page.reload();
  await expect(noteOf(page)).toHaveValue('Wants the large plan');
  await shown(page, 'Recording state unknown');
  await page.unrouteAll();
  await shown(page, 'Recording paused');
  await saved(page);

  const second = await page.context().newPage();
  await second.goto('/desk');
  await expect(second.getByLabel('Plan sold')).toBeChecked();
  await noteOf(second).fill('Wants the large plan from May');
  await saved(second);
  await expect(noteOf(page)).toHaveValue('Wants the large plan from May');
  await Promise.all([second.waitForRequest(/:keepSession$/), second.goto('/my-day')]);
  await button(second.getByRole('region', { name: 'Current contact' }), 'Hold').click();
  await expect(button(page, 'Hold')).toHaveAttribute('aria-pressed', 'true');
  await second.close();

  await button(page, 'Schedule a callback').click();
  await page.getByLabel('Assign it to me').check();
  await submit(page, 'Schedule a callback', { Subject: 'Quote for twelve' });
  await expect(page.getByRole('region', { name: 'My work' })).toContainText('CallbackQuote for twelve');

  await button(page, 'lunch').click();
  await shown(page, 'A break follows: lunch.');
  await caller.hangUp();
  await button(page, 'Extend by 30 s').click();
  await page.getByText(/^10:[0-3]\d left$/).waitFor();
  await button(page, 'Finish wrap-up').click();
  await shown(page, 'Break: lunch');
  await expect(page.getByRole('table', { name: 'My callbacks' })).toContainText('Quote for twelve');
  expect(await stored(cluster, contactId)).toEqual(['sold', 'Wants the large plan from May']);
});

test('result and note outlast the sign-in and the wrap-up; a note that came too late stays on the desk', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(MIRA);
  const page = await signIn({ login: MIRA.login });
  const caller = await phones.dial(REFUNDS.number);
  const { contactId } = await cluster.slot(MIRA.id, 'TALKING');
  await page.getByLabel('Problem solved').check();
  await saved(page);
  await fail(page, /:saveWrapUpDraft/);
  await noteOf(page).fill('Refund');
  await page.context().clearCookies();
  await page.getByLabel('Password').waitFor();
  await page.unrouteAll();
  await page.goto(`/${await cluster.link(MIRA.login)}`);
  await saved(page);
  await fail(page, /:saveWrapUpDraft/);
  await noteOf(page).fill('Refund of 64 euros');
  await caller.hangUp();
  await shown(page, 'Waiting for the next contact');
  expect(await stored(cluster, contactId)).toEqual(['solved', 'Refund']);
  await page.unrouteAll();
  await page.reload();
  const notice = page.getByRole('alert').filter({ hasText: 'the contact ended before' });
  await shown(notice, 'Refund of 64 euros');
  await button(notice, 'Dismiss').click();
  await expect(notice).toBeHidden();
});

test('two chats keep their own results, through Complete and the end of the shift; a call goes on top', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  const page = await signIn('agent');
  const list = page.getByRole('region', { name: 'My work' }).getByRole('listitem');
  const chat = async (subject: string, result: string) => {
    const contact = await cluster.openContact(HELIO, CHATS.id, subject);
    await list.filter({ hasText: subject }).filter({ hasText: 'Chat offered' }).click();
    await shortcut(page, 'A');
    await page.getByLabel(result).check();
    await noteOf(page).fill(`About ${subject}`);
    return contact;
  };
  const [roaming, lost] = [await chat('Roaming', 'Plan sold'), await chat('Lost SIM', 'Problem solved')];
  await phones.dial(SUPPORT.number);
  await expect(list.first()).toContainText('Call in progress');
  await shortcut(page, '2');
  const bar = page.getByRole('region', { name: 'Current contact' });
  await bar.waitFor();
  await page.reload();
  await expect(bar).toContainText('Call in progress');
  await expect(page.getByLabel('Plan sold')).toBeChecked();
  await button(bar, 'Hang up').click();
  await button(page, 'Complete').click();
  expect(await stored(cluster, roaming)).toEqual(['sold', 'About Roaming']);

  const { contactId } = await cluster.slot(VERA.id, 'WRAP_UP');
  await list.filter({ hasText: 'Lost SIM' }).click();
  await button(page, 'Complete').click();
  expect(await stored(cluster, lost)).toEqual(['solved', 'About Lost SIM']);
  await shown(page, 'Choose the result first.');
  await page.getByLabel('Problem solved').check();
  await noteOf(page).fill('Last call of the day');
  await button(page, 'End shift now').click();
  await shown(page, 'Your shift has not started');
  expect(await stored(cluster, contactId)).toEqual(['solved', 'Last call of the day']);
});

test('a state chosen during an outage arrives after it, and an agent calls a colleague and a customer', async ({
  phones,
  signIn,
}) => {
  await phones.register(VERA);
  const olgasPhone = await phones.seat(OLGA);
  const page = await signIn('agent');
  await button(page, 'Start shift').click();
  await fail(page, /:goReady/);
  await button(page, 'Available').click();
  await page.getByText(/Not sent yet: Available.*agent-state does not answer now/).waitFor();
  await page.unrouteAll();
  await shown(page, 'Waiting for the next contact');

  await shortcut(page, 'T');
  await searchOf(page).fill('olga');
  await searchOf(page).press('Enter');
  const internal = page.getByRole('region', { name: 'Internal call' });
  await expect(internal).toContainText(/Olga Petrova.*Call in progress/);
  await button(internal, 'Hang up').click();
  await expect.poll(() => olgasPhone.inCall).toBe(false);
  await shown(page, 'Waiting for the next contact');

  await button(page, 'New call').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Number').fill('+49 900 1234567');
  await button(dialog, 'New call').click();
  await expect(dialog.getByRole('alert')).toContainText(/may not call|no rule/);
  await submit(page, 'New call', { Number: '+49 30 23125 777' });
  await shown(page.getByRole('region', { name: 'Helio Mobile' }), 'Call in progress');
});

test('looking at an agent’s desk does not keep that agent’s session alive', async ({ phones, signIn }) => {
  await phones.seat(VERA);
  const requests: string[] = [];
  const prepare = (it: Page) => it.on('request', (request) => requests.push(request.url()));
  const page = await signIn('administrator', `/desk?agent=${VERA.id}`, { prepare });
  await button(page, 'coffee').click();
  await shown(page, 'Break: coffee');
  expect(requests.filter((url) => url.endsWith(':keepSession'))).toEqual([]);
});
