// An agent follows cases across contacts: at the desk, and on the page of cases.
import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { LAPTOP, layoutFaults } from './support/layout';
import { columnOf, railOf } from './support/navigation';
import { CHATS, HELIO, VERA } from './support/scene';
import { until } from './support/until';

const NOOR = 'agt_portal-noor';
const INBOX = 'inb_portal-app';

test.beforeEach(({ cluster }) => {
  const inbox = `    inboxes: [{ id: ${INBOX}, name: App, queue: ${CHATS.id}, api: {} }]\n`;
  const noor = `  - { id: ${NOOR}, name: Noor Haddad, sip_user: '1095', sip_password: portal-test, skills: [skl_portal-h1], channels: [{ channel: chat }] }\n`;
  return cluster.apply(cluster.document.replace('    flows:\n', `${inbox}$&`).replace('\nagents:\n', `$&${noor}`));
});

const button = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
const texts = (page: Page) => page.getByRole('log').locator('.bubble');
const list = (page: Page, name: string) => columnOf(page).getByRole('link', { name: new RegExp(`^${name} ?\\d*$`) });
const rows = (page: Page) => page.getByRole('main').getByRole('listitem').getByRole('link');

async function write(page: Page, name: string, text: string) {
  const field = page.getByRole('textbox', { name, exact: true });
  await field.fill(text);
  await field.press('Enter');
}

/** Opens a dialog, and confirms it with one of its choices. */
async function choose(page: Page, action: string, choice: string) {
  await button(page, action).click();
  await page.getByRole('radio', { name: choice }).check();
  await submit(page, action);
}

async function seat(cluster: Cluster, agent_id: string) {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id });
}

/** Channels may not have the inbox yet. The external id makes a repeated request the same message. */
function customerWrites(cluster: Cluster, name: string, text: string) {
  const message = { company_id: HELIO, inbox_id: INBOX, externalId: name, address: name, name, text };
  return until('the message is stored', () =>
    cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', message),
  );
}

test('a snoozed case returns to its owner’s desk, and owes no reply @short', async ({ cluster, signIn }) => {
  await seat(cluster, VERA.id);
  const { threadId } = await customerWrites(cluster, 'Helen Marsh', 'My name is misspelt.');
  const page = await signIn('agent');
  await button(page, 'Accept').click();
  await write(page, 'Reply', 'We will correct it.');
  await expect(texts(page)).toHaveCount(2);
  await button(page, 'Open a case').click();
  await submit(page, 'Open a case', { Subject: 'Name on the contract' });
  await write(page, 'Add a tag', 'VIP');
  await expect(button(page, 'Remove the tag vip')).toBeVisible();
  await choose(page, 'Snooze', 'Next Monday');
  await expect(page.getByRole('region', { name: 'Case' })).toContainText(/Owner: you.*snoozed until/);
  await expectAccessible(page);
  await button(page, 'End chat').click();

  await railOf(page).getByRole('link', { name: 'Cases' }).click();
  await list(page, 'Snoozed').click();
  await expect(rows(page)).toHaveText([/Helen Marsh.*Name on the contract.*vip/]);

  // The dialog sets whole minutes.
  const [path, ids] = [
    '/v1/agents/{agent_id}/threads/{thread_id}/case',
    { agent_id: VERA.id, thread_id: threadId },
  ] as const;
  const saved = await cluster.post(path, ids);
  await cluster.post(path, { ...ids, snoozedUntilMs: saved.case?.changedAtMs });
  await expect(page.getByRole('banner')).toContainText('Chat offered');
  await page.getByRole('link', { name: 'Back to the desk' }).click();
  const work = page.getByRole('region', { name: 'My work' });
  await expect(work).toContainText('Back from snooze');
  await button(page, 'Accept').click();
  await expect(button(page, 'Complete')).toBeVisible();
  await expect(work).not.toContainText(/waiting|their turn/);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await button(page, 'Complete').click();

  const contact = { company_id: HELIO, contact_id: contactId };
  await until('reporting has the contact', () =>
    cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', contact),
  );
  const report = await signIn('manager', `/${HELIO}/calls/${contactId}`);
  await expect(report.getByText('Opened for work on a case')).toBeVisible();
});

test('an agent finds a colleague’s case, takes it over, and replies', async ({ cluster, signIn }) => {
  await seat(cluster, NOOR);
  for (const [name, tag, dueInMs] of [
    ['Rolf Kaiser', 'meter', 0],
    ['Sofia Marin', 'invoice', -3_600_000],
  ] as const) {
    const { threadId, contactId } = await customerWrites(cluster, name, `About my ${tag}`);
    await cluster.slot(NOOR, 'RESERVED');
    await cluster.post('/v1/contacts/{contact_id}:take', { contact_id: contactId, agentId: NOOR });
    const change = {
      agent_id: NOOR,
      thread_id: threadId,
      addTags: [tag],
      dueAtMs: String(dueInMs && Date.now() + dueInMs),
    };
    await cluster.post('/v1/agents/{agent_id}/threads/{thread_id}/case', change);
    await cluster.post('/v1/contacts/{contact_id}:complete', {
      contact_id: contactId,
      agentId: NOOR,
      lastSeenNumber: '1',
    });
    await until(
      'the colleague is free',
      async () => !(await cluster.agent(NOOR)).slots.some((it) => it.contactId === contactId),
    );
  }
  await cluster.post('/v1/agents/{agent_id}:signOut', { agent_id: NOOR });
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });

  const page = await signIn('agent', '/cases', { viewport: LAPTOP });
  await expect(page.getByText('This list is empty.')).toBeVisible();
  await list(page, 'All open').click();
  await expect(rows(page)).toHaveText([/Sofia Marin.*late.*Noor Haddad/, /Rolf Kaiser/]);
  await page.keyboard.press('j');
  await page.keyboard.press('Enter');
  await choose(page, 'Assign', 'Me');
  await expect(railOf(page).getByRole('img', { name: '1 overdue or undelivered' })).toBeVisible();
  await choose(page, 'Set due time', 'No due time');
  await expect(railOf(page).getByRole('img')).toHaveCount(0);

  await page.getByRole('searchbox', { name: 'Filter by tag' }).fill('Meter');
  await page.keyboard.press('Enter');
  await expect(rows(page)).toHaveText([/Rolf Kaiser/]);
  await rows(page).click();
  await page.reload();
  await expect(rows(page)).toHaveAttribute('aria-current');
  await expect(texts(page)).toHaveText(['About my meter']);
  await choose(page, 'Assign', 'No owner');
  await expect(list(page, 'No owner')).toHaveText('No owner1');
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);

  await button(page, 'Work on it').click();
  await expect(page.getByText('You are not available.')).toBeVisible();
  await railOf(page).getByRole('link', { name: 'My day' }).click();
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
  await write(page, 'Reply', 'We have read it again.');
  await expect(texts(page)).toHaveText(['About my meter', 'We have read it again.']);
  await expect(page.getByRole('region', { name: 'My work' })).toContainText('Work on a case');
});
