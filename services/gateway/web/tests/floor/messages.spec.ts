/** Supervisors' messages to agents. */

import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, readOnlyTest, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, MARKUP, MIRA, PIA, VERA } from '../support/scene';
import { until } from '../support/until';

const TEXT = 'Text, up to 500 characters';
const barOf = (page: Page) => page.getByRole('region', { name: 'Message from a supervisor' });

/** A request with the page's session; a POST if it has a body. */
const ask = (page: Page, path: string, body?: object) =>
  page.evaluate(
    async ([url, json]) => {
      const headers = { 'x-trunkline-portal': '1', 'content-type': 'application/json' };
      const response = await fetch(url, { method: json ? 'POST' : 'GET', headers, body: json });
      return { ...(await response.json()), status: response.status };
    },
    [`/v1/agents/${path}`, body && JSON.stringify(body)] as const,
  );

test('an agent gets a repeated message once, keeps the focus, and confirms it after a reload @short', async ({
  cluster,
  signIn,
}) => {
  await until('channels answers', () => cluster.get('/v1/agents/{agent_id}/messages', { agent_id: VERA.id }));
  const vera = await signIn('agent', '/desk', { viewport: LAPTOP });
  const focused = vera.getByRole('main').getByRole('button').first();
  await focused.focus();
  const page = await signIn('supervisor', `/floor?agent=${VERA.id}`, { viewport: LAPTOP });
  const panel = page.getByRole('region', { name: 'Vera Schneider' });
  await page.route(/\/messages$/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await panel.getByRole('button', { name: 'Send message' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel(TEXT).fill(`${MARKUP} 4111 1111 1111 1111`);
  await dialog.getByRole('button', { name: 'Send message' }).click();
  await expect(dialog.getByRole('alert')).not.toBeEmpty();
  await submit(page, 'Send message');
  await expect(panel).toContainText('Sent, not read yet');

  const bar = barOf(vera);
  await expect(bar).toContainText(`${MARKUP} **** **** **** 1111`);
  await expect(bar).toContainText(/^Olga Petrova.*\d\d:\d\d/);
  await expect(focused).toBeFocused();
  const desk = (await vera.getByRole('main').boundingBox())!;
  expect(desk.y + desk.height).toBeLessThanOrEqual((await bar.boundingBox())!.y);
  expect(await layoutFaults(vera)).toEqual([]);
  await expectAccessible(vera);

  for (const name of ['Vera Schneider', 'Mira Lindt']) await page.getByLabel(`Select ${name}`).check();
  await page.getByRole('button', { name: 'Send message: 2 agents' }).click();
  await submit(page, 'Send message', { [TEXT]: 'Meeting at three' });
  await page.getByText('Sent to 2 of 2').waitFor();
  await vera.reload();
  await expect(bar).toContainText('1 more');
  await bar.getByRole('button', { name: 'Got it' }).click();
  await expect(bar).toContainText('Meeting at three');
  await bar.getByRole('button', { name: 'Got it' }).click();
  await expect(bar).toBeHidden();
  await expect(panel.getByText(/^Read \d/)).toHaveCount(2);
  await expectAccessible(page);
  await expect(barOf(await signIn(MIRA))).toContainText('Meeting at three');
});

test('a limited supervisor and an agent reach only their own messages @short', async ({ cluster, signIn }) => {
  await cluster.add({ people: [`{ login: sven, name: Sven, role: supervisor, companies: [${HELIO}] }`] });
  await until('the gateway knows Sven', () => cluster.link('sven'));
  const [sven, mira] = [await signIn({ login: 'sven' }), await signIn(MIRA)];
  for (const page of [sven, mira]) await page.locator('.workplace').waitFor();
  const message = { agent_id: VERA.id, commandId: 'cmd_1', text: 'About another client', author: 'olga' };
  const { number } = await until('channels answers', () => cluster.post('/v1/agents/{agent_id}/messages', message));
  const [veras, text] = [`${VERA.id}/messages`, 'Hello'];
  for (const [page, path, body, expected] of [
    [sven, veras, { text, commandId: 'cmd_1', author: 'olga' }, { status: 200 }],
    [sven, `${veras}?author=olga`, undefined, { messages: [{ text, senderName: 'Sven' }] }],
    [sven, veras, { text: 'x'.repeat(501) }, { reason: 'TEXT_TOO_LONG' }],
    [sven, `${veras}/${number}:confirm`, {}, { reason: 'NOT_RECIPIENT' }],
    [sven, `${PIA.id}/messages`, { text }, { status: 404 }],
    [sven, `${PIA.id}/messages`, undefined, { status: 404 }],
    [mira, veras, undefined, { status: 404 }],
    [mira, `${veras}/${number}:confirm`, {}, { status: 404 }],
    [mira, `${MIRA.id}/messages`, { text }, { status: 404 }],
  ] as const) {
    await expect.poll(() => ask(page, path, body), { message: path }).toMatchObject(expected);
  }
});

readOnlyTest('without channels the portal offers no messages, and stops polling', async ({ signIn }) => {
  let requestCount = 0;
  const json = { status: 503, reason: 'UNAVAILABLE', detail: 'channels is not installed, or has never run' };
  const prepare = (page: Page) =>
    page.route(/\/messages\?/, (route) => {
      requestCount += 1;
      return route.fulfill({ status: 503, json });
    });
  const page = await signIn('supervisor', `/floor?agent=${VERA.id}`, { prepare });
  // One for the supervisor's own messages, and one for the panel.
  await expect.poll(() => requestCount).toBe(2);
  await page.waitForTimeout(16_000);
  await expect(page.getByRole('button', { name: 'Send message' })).toHaveCount(0);
  expect(requestCount).toBe(2);
});
