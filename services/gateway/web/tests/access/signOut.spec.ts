// Signing out of the portal during a shift.
import type { Page } from '@playwright/test';

import { expect, test } from '../support/fixtures';
import { CHATS, HELIO, SUPPORT, VERA } from '../support/scene';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function pressSignOut(page: Page): Promise<void> {
  await page.locator('[popovertarget="account"]').click();
  await button(page, 'Sign out').click();
}

test('signing out asks about the shift, and ending it gives an open chat back @short', async ({ cluster, signIn }) => {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const elsewhere = await signIn('agent', '/my-day');
  await pressSignOut(elsewhere);
  await button(elsewhere, 'Sign out, stay on shift').click();
  await elsewhere.getByLabel('Login').waitFor();
  await expect(elsewhere).toHaveURL('/');
  expect((await cluster.agent(VERA.id)).sessionId).not.toBe('');

  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
  const contact_id = await cluster.openContact(HELIO, CHATS.id, 'A question');
  const desk = await signIn('agent', '/desk');
  await desk
    .getByRole('button', { name: /^Accept/ })
    .first()
    .click();
  await cluster.slot(VERA.id, 'TALKING');
  await pressSignOut(desk);
  await button(desk, 'End shift and sign out').click();
  await desk.getByLabel('Login').waitFor();
  expect((await cluster.agent(VERA.id)).sessionId).toBe('');

  const offShift = await signIn('agent', '/my-day');
  await pressSignOut(offShift);
  await offShift.getByLabel('Login').waitFor();

  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
  expect((await cluster.slot(VERA.id, 'RESERVED')).contactId).toBe(contact_id);
});

test('the shift does not end during a call', async ({ cluster, signIn, phones }) => {
  await phones.seat(VERA);
  const page = await signIn('agent', '/my-day');
  await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await pressSignOut(page);
  await button(page, 'End shift and sign out').click();
  await expect(page.getByText('Finish the call first.')).toBeVisible();
  await page.goto('/desk');
  await button(page, 'End shift now').click();
  await expect(page.getByText('Finish the call first.')).toBeVisible();
  expect((await cluster.agent(VERA.id)).activity).toBe('AGENT_ACTIVITY_TALKING');
});

test('an agent can sign out while agent-state is away', async ({ signIn }) => {
  const page = await signIn('agent', '/my-day');
  await page.route(/\/v1\/agents:watch/, (route) => route.abort());
  await pressSignOut(page);
  await button(page, 'Sign out, stay on shift').click();
  await expect(page.getByLabel('Login')).toBeVisible();
});

test('a sign-out waits for the end of a campaign’s stand-by', async ({ cluster, signIn }) => {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const page = await signIn('agent', '/my-day');
  await pressSignOut(page);
  await button(page, 'End shift and sign out').waitFor();
  const slots = [{ campaignId: 'cpg_a', contactId: '', activity: 'AGENT_ACTIVITY_RESERVED' }];
  const agents = [{ ...(await cluster.agent(VERA.id)), slots, next: { presence: 'PRESENCE_WANTED_SIGNED_OUT' } }];
  await page.route(/agents:watch\?agentIds=[^&]+$/, (route) =>
    route.fulfill({ body: `data: ${JSON.stringify({ agents })}\n\n` }),
  );
  await button(page, 'End shift and sign out').click();
  await expect(page.getByText('A last campaign call may still reach you.')).toBeVisible();
  agents.pop();
  await expect(page.getByLabel('Login')).toBeVisible();
});
