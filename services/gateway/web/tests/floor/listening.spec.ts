/** Listening in, for a supervisor who has no registered phone. */

import type { Page } from '@playwright/test';

import type { Cluster } from '../support/cluster';
import { expect, test } from '../support/fixtures';
import type { Phones } from '../support/phones';
import { OLGA, SUPPORT, VERA } from '../support/scene';

const FLOOR = `/floor?agent=${VERA.id}`;
const panelOf = (page: Page) => page.getByRole('region', { name: 'Vera Schneider' });
const press = (page: Page, name: string) => panelOf(page).getByRole('button', { name, exact: true }).click();

async function call(cluster: Cluster, phones: Phones) {
  await phones.seat(VERA);
  const caller = await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  return caller;
}

test('one click starts the phone and listens without a shift; another tab says where the call is', async ({
  cluster,
  phones,
  signIn,
}) => {
  await call(cluster, phones);
  const page = await signIn('supervisor', FLOOR);
  await panelOf(page).waitFor();
  const tab = await page.context().newPage();
  await tab.goto(FLOOR);
  await panelOf(tab).waitFor();
  await press(page, 'Listen');
  await expect(panelOf(page)).toContainText('You are listening');
  expect((await cluster.agent(OLGA.id)).activity).toBe('AGENT_ACTIVITY_SIGNED_OUT');
  await press(page, 'Stop');
  await expect(panelOf(page)).not.toContainText('You are listening');

  await tab.keyboard.press('KeyW');
  await expect(panelOf(tab)).toContainText('You hear the call in the tab');
  await press(tab, 'Use it here');
  await tab.getByRole('banner').getByRole('button', { name: 'Mute' }).waitFor();
  await expect(panelOf(tab)).toContainText('You are whispering');
});

test('the panel says what keeps a supervisor from listening', async ({ cluster, phones, signIn }) => {
  const caller = await call(cluster, phones);
  const ada = await signIn('administrator', FLOOR);
  await panelOf(ada).getByRole('link', { name: 'Add yourself as an agent' }).click();
  await ada.getByRole('heading', { name: 'Agents', level: 1 }).waitFor();

  const olga = { agent_id: OLGA.id };
  await cluster.post('/v1/agents/{agent_id}:signIn', olga);
  await cluster.post('/v1/agents/{agent_id}:goReady', olga);
  const page = await signIn('supervisor', FLOOR);
  const panel = panelOf(page);
  await press(page, 'Listen');
  await expect(panel).toContainText('your phone would also get calls');
  await cluster.post('/v1/agents/{agent_id}:signOut', olga);
  await expect(page.getByRole('row', { name: /Olga Petrova/ })).toContainText('Signed out');

  await page.evaluate(() => {
    navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException('', 'NotAllowedError'));
  });
  await press(page, 'Listen');
  await expect(panel).toContainText('The microphone is blocked');

  // The browser's question stays unanswered.
  await page.evaluate(() => {
    navigator.mediaDevices.getUserMedia = () => new Promise(() => {});
  });
  await press(page, 'Listen');
  await expect(panel).toContainText('Starting your browser phone');
  await caller.hangUp();
  await expect(panel).toContainText('The call has ended.');
});
