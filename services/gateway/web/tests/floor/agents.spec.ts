/** What the floor says of agents who need attention. */

import type { Page } from '@playwright/test';

import { expect, readOnlyTest, test } from '../support/fixtures';
import { HELIO, PIA, VERA } from '../support/scene';

readOnlyTest('the client filter narrows the agents who are off plan @short', async ({ signIn }) => {
  const agents = [VERA, PIA].map((it) => ({ agentId: it.id, exceptions: [{ ongoing: true }] }));
  const prepare = (page: Page) => page.route(/\/v1\/adherence/, (route) => route.fulfill({ json: { agents } }));
  const page = await signIn('supervisor', '/floor', { prepare });
  const line = page.getByRole('link', { name: 'Out of adherence' });
  await expect(line).toHaveText('Out of adherence: Vera Schneider and Pia');
  await page.goto(`/floor?client=${HELIO}`);
  await expect(line).toHaveText('Out of adherence: Vera Schneider');
});

test('the time in which an agent was available for tasks is not shown as time without a phone', async ({
  cluster,
  signIn,
}) => {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: PIA.id });
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: PIA.id });
  const row = (await signIn('supervisor', '/floor')).getByRole('row', { name: /Pia/ });
  await expect(row).toContainText(/\d:\d\d/);
  await cluster.apply(cluster.document.replace('[{ channel: task }]', '[{ channel: voice }]'));
  await expect(row).toContainText('No phone is registered');
  await expect(row).not.toContainText(/\d:\d\d/);
});
