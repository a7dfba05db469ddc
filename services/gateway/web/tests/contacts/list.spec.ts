// All contacts: every channel and client in one list, with customer, subject and cost.
import { setTimeout } from 'node:timers/promises';

import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { CHATS, documentOf, HELIO, HOSTILE, QUIET, SUPPORT, TASKS, VERA } from '../support/scene';
import { until } from '../support/until';

const INBOX = `    inboxes: [{ id: inb_app, name: App, queue: ${CHATS.id}, api: {} }]\n`;
const SECOND_CLIENT = `{ id: ${QUIET}, name: Quiet,
      queues: [{ id: que_quiet, name: Orders, required_skills: [skl_portal-h1], offer_timeout: 60s, wrap_up: 10m }],
      flows: [{ id: flw_quiet, queue: que_quiet }], numbers: [{ number: '+493023125903', flow: flw_quiet }],
      contracts: [{ id: ctr_quiet, version: 1, effective_from: 2026-01-01, prices: [
        { name: calls, measure: contact_time, counts: [talk], price: 0.25 EUR per minute, first_increment: 10m }] }],`;
const DOWN = { status: 503, json: { reason: 'UNAVAILABLE', detail: 'channels does not answer now' } };

const rowsOf = (page: Page) => page.locator('tbody tr');

/** An applied contract cannot change, and the scene's first increment is shorter than a pause of the machine may be. */
const unseededTest = test.extend({ seed: 'none' });

unseededTest(
  'calls and chats of two clients have their customers, subjects and costs @short',
  async ({ carrier, cluster, phones, signIn }) => {
    await cluster.apply(
      documentOf('scene', carrier.address)
        .replace(/0\.60( EUR per minute,\s+first_increment:) 60s/, '0.06$1 10m')
        .replace('    flows:\n', `${INBOX}$&`)
        .replace(`{ id: ${QUIET}, name: Quiet,`, SECOND_CLIENT),
    );
    await phones.seat(VERA);
    for (const [company_id, number, wrapUpCode, exactAmount] of [
      [HELIO, SUPPORT.number, 'sold', '600000/1'],
      [QUIET, '+493023125903', '', '2500000/1'],
    ] as const) {
      const caller = await phones.dial(number);
      const { contactId } = await cluster.slot(VERA.id, 'TALKING');
      await until('they are connected', async () => {
        const { contact } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
          company_id,
          contact_id: contactId,
        });
        return contact!.connectedAtMs !== '0';
      });
      // Any talk time is charged as the first increment.
      await setTimeout(1000);
      await caller.hangUp();
      const { offerId } = await cluster.slot(VERA.id, 'WRAP_UP');
      await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, offerId, wrapUpCode });
      const item = await until('the call is charged', async () =>
        (await cluster.get('/v1/companies/{company_id}/items', { company_id, contactId })).items.at(0),
      );
      expect(item.exactAmount).toBe(exactAmount);
    }
    const message = {
      externalId: '1',
      address: 'tomasz@home.example',
      name: 'Tomasz Nowak',
      text: 'Why is my bill so high?',
    };
    await cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', {
      company_id: HELIO,
      inbox_id: 'inb_app',
      ...message,
    });
    await until(
      'the chat is reported',
      async () =>
        (await cluster.get('/v1/companies/{company_id}/contacts', { company_id: HELIO })).contacts[0]?.queueId ===
        CHATS.id,
    );

    const page = await signIn('administrator', '/all/calls?period=week', { viewport: LAPTOP });
    await expect(rowsOf(page)).toHaveText([
      /Tomasz Nowak Why is my bill so high\?Helio Mobile Web chat.*–$/,
      /Quiet OrdersVera Schneider.*€2\.50$/,
      /Helio Mobile Technical supportVera Schneider Plan sold.*€0\.60$/,
    ]);
    expect(await layoutFaults(page)).toEqual([]);
    await expectAccessible(page);
    await page.getByRole('combobox', { name: 'Result' }).selectOption({ label: 'Without result' });
    await page.getByRole('combobox', { name: 'Channel' }).selectOption('email');
    await page.getByRole('button', { name: '2 contacts without the filter “Channel”' }).click();
    await page.getByRole('combobox', { name: 'Queue' }).selectOption('que_quiet');
    await expect(page).toHaveURL(`/${QUIET}/calls?period=week&without=result&queue=que_quiet`);

    const reader = await signIn('reader', `/${HELIO}/calls`);
    await expect(rowsOf(reader)).toHaveText([/Web chat/, /€0\.60$/]);
    await expect(reader.getByRole('main')).not.toContainText(/Tomasz|missing/);

    const failing = new RegExp(`contact-subjects|contact-costs|${QUIET}/contacts`);
    await page.route(failing, (route) => route.fulfill(DOWN));
    await page.goto('/all/calls');
    await expect(page.locator('main .late')).toHaveText([/lacks Quiet/, /subjects are missing/, /Costs are missing/]);
    await expect(rowsOf(page)).toHaveText([/Web chat/, /Plan sold.*–$/]);
    await page.unroute(failing);
    await page.getByRole('button', { name: 'Try again' }).click();
    await expect(rowsOf(page)).toHaveText([/Tomasz Nowak/, /€2\.50$/, /€0\.60$/]);
  },
);

test('scrolling through all clients shows each contact once', async ({ cluster, signIn }) => {
  const ids: string[] = [];
  for (let n = 0; n < 230; n++) {
    ids.push(
      await (n % 4 ? cluster.openContact(HOSTILE, TASKS.id, 'Task') : cluster.openContact(HELIO, CHATS.id, 'Chat')),
    );
  }
  await until('all are reported', () =>
    cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', { company_id: HOSTILE, contact_id: ids.at(-1)! }),
  );
  const page = await signIn('supervisor', '/all/calls');
  await expect(page.locator('h1')).toHaveText('230 contacts');
  await expect.poll(() => page.mouse.wheel(0, 40_000).then(() => rowsOf(page).count())).toBe(230);
  const shown = await page
    .locator('a[data-row]')
    .evaluateAll((all) => all.map((it) => it.getAttribute('href')?.split('/').at(-1)));
  expect(new Set(shown)).toEqual(new Set(ids));
});
