// What a client reads is what the interface says.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { aurora, euros, lastInvoice, listOf } from './figures.js';
import { ask, AURORA, closePages, launch, open } from './portal.js';
import { agentView, command, define, dial, HELIO, MARKUP, MIRA, seat, SUPPORT, until, VERA } from './scene.js';

let browser;
before(async () => {
  await define();
  browser = await launch();
});
afterEach(() => closePages(browser));
after(() => browser?.close());

test('the overview leads from the month’s cost to the seconds of one call, and the address holds that view', async () => {
  const invoice = await aurora('invoices/running');
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora' });
  await page.locator('aside .sum', { hasText: euros(invoice.totalMicros) }).waitFor();
  await page.getByRole('link', { name: 'See what each second cost' }).click();
  await page.locator('.items tbody a').first().click();
  await page.getByText('charge begins').waitFor();
  const heading = await page.locator('.item h2').textContent();
  await page.reload();
  await page.locator('.item h2', { hasText: heading }).waitFor();
});

test('a consultation and transfer is one contact with two agents, its final result and its note', async (t) => {
  const [vera, mira] = [await seat(t, VERA), await seat(t, MIRA)];
  const caller = await dial(t, SUPPORT);
  await vera.connected();
  const slot = (agent, activity) =>
    until(`${agent.login} is in ${activity}`, async () =>
      (await agentView(agent.id)).slots.find((it) => it.activity.endsWith(activity)),
    );
  const { contactId } = await slot(VERA, 'TALKING');
  const contact = () => ask(`/v1/companies/${HELIO}/contacts/${contactId}`);
  const happened = (name) =>
    until(name, async () => (await contact().catch(() => null))?.facts.some((it) => it.name === name));
  await happened('ContactConnected');
  await ask(`/v1/contacts/${contactId}:consult`, { body: { agentId: VERA.id, toAgentId: MIRA.id } });
  await mira.connected();
  await happened('ConsultationBegan');
  await ask(`/v1/contacts/${contactId}:handOver`, { body: { agentId: VERA.id } });
  await command(VERA.id, 'finishWrapUp', { offerId: (await slot(VERA, 'WRAP_UP')).offerId, wrapUpCode: 'solved' });
  await caller.hangUp();
  const { offerId } = await slot(MIRA, 'WRAP_UP');
  await command(MIRA.id, 'noteContact', { offerId, note: MARKUP });
  await command(MIRA.id, 'finishWrapUp', { offerId, wrapUpCode: 'sold' });
  await until('the result is reported', async () => (await contact()).contact.wrapUpCode === 'sold');

  const { page, troubles } = await open(browser, { at: `/${HELIO}/calls?agent=${VERA.id}&result=sold` });
  const row = page.locator('tbody tr', { has: page.locator(`a[href$="${contactId}"]`) });
  for (const text of ['Vera Schneider → Mira Lindt', 'Technical support', 'Plan sold', MARKUP]) {
    await row.getByText(text).waitFor();
  }
  await row.getByRole('link').click();
  await page.getByText('Vera Schneider called Mira Lindt for a consultation').waitFor();
  await page.getByText('Vera Schneider transferred the call to Mira Lindt').waitFor();
  await page.getByRole('row', { name: /^Vera Schneider.*Problem solved$/ }).waitFor();
  await page.getByRole('row', { name: /^Mira Lindt.*after a warm transfer.*Plan sold$/ }).waitFor();
  await page.locator('.said', { hasText: MARKUP }).waitFor();
  assert.deepEqual(troubles, []);
});

test('the list filters by queue, agent, channel, origin and result as the API does', async () => {
  const { to } = await lastInvoice();
  const { fromMs, toMs } = await aurora(`report?period=${to}`);
  const query = new URLSearchParams({ fromMs, toMs });
  const sample = (await aurora(`contacts?${query}`)).contacts.find((it) => it.wrapUpCode);
  const { page } = await open(browser, { key: AURORA, at: `/cmp_aurora/calls?from=${to}&to=${to}` });
  for (const [label, field] of Object.entries({
    Channel: 'channel',
    Origin: 'origin',
    Queue: 'queueId',
    Agent: 'agentId',
    Result: 'wrapUpCode',
  })) {
    query.set(field, sample[field]);
    const asked = page.waitForRequest((it) => new URL(it.url()).searchParams.get(field) === sample[field]);
    await page.getByRole('combobox', { name: label }).selectOption(sample[field]);
    await asked;
    await listOf(page, (await aurora(`contacts?${query}`)).totalCount).waitFor();
  }
  await page.getByRole('combobox', { name: 'Channel' }).selectOption('chat');
  await page.getByText('No contact matches.').waitFor();
});

test('a promised callback is on the live page until it is taken back', async () => {
  const dueAtMs = String(Date.now() + 3_600_000);
  const body = { queueId: 'que_aurora-bookings', number: '+49 171 39200 98', dueAtMs, author: 'portal test' };
  const { contactId } = await aurora('callbacks', { body });
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora/live' });
  const row = page.getByRole('table', { name: 'Open callbacks' }).locator('tr', { hasText: '··· 98' });
  await row.getByRole('link').click();
  await page.getByRole('heading', { level: 1, name: 'callback scheduled' }).waitFor();
  await page.goBack();
  await row.waitFor();
  await aurora(`contacts/${contactId}:close`, { body: {} });
  await row.waitFor({ state: 'detached' });
});

test('of many contacts the page draws few rows, and more come as one scrolls', async () => {
  const { contacts } = await aurora('contacts?pageSize=700');
  const { page, troubles } = await open(browser, { key: AURORA, at: '/cmp_aurora/calls' });
  const far = page.locator(`tbody a[href$="/${contacts.at(-1).contactId}"]`);
  await page.locator('tbody a').first().waitFor();
  for (let turns = 0; (await far.count()) === 0; turns++) {
    assert.ok(turns < 2000, 'the row is not reached');
    await page.mouse.wheel(0, 1000);
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(done)));
  }
  assert.ok((await page.locator('tbody tr').count()) < 200, 'rows out of sight are drawn');
  assert.deepEqual(troubles, []);
});

test('a report follows its address, and nonsense in it means the default', async () => {
  const { page } = await open(browser, { key: AURORA, at: '/cmp_aurora/reports?step=quarter' });
  await page.getByRole('columnheader', { name: 'Quarter-hour' }).waitFor();
  await page.getByRole('combobox', { name: /^By/ }).selectOption('Hour');
  await page.waitForURL(/step=hour/);
  await page.getByRole('button', { name: 'Last month' }).click();
  await page.waitForURL(new RegExp(`from=${(await lastInvoice()).from}`));
  await page.goto('/cmp_aurora/reports?from=2001-01-01&to=2001-01-02');
  await page.getByText('No contacts in this period.').waitFor();
  await page.goto('/cmp_aurora/reports?from=2026-02-31&to=never&step=eon&zone=Mars%2FBase');
  await page.getByRole('columnheader', { name: 'Day', exact: true }).waitFor();
  await page.goto('/cmp_aurora/reports?zone=Asia%2FKolkata');
  await page.getByLabel('Time zone').and(page.locator('select')).waitFor();
  assert.equal(await page.getByLabel('Time zone').inputValue(), 'Asia/Kolkata');
});
