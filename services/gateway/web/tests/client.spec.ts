// What a client reads of today's calls is what the API says.
import type { Page } from '@playwright/test';

import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { euros, followCounts } from './support/figures';
import { expect, test } from './support/fixtures';
import { openPage, railOf } from './support/navigation';
import type { Phones } from './support/phones';
import { HELIO, HOSTILE, MARKUP, MIRA, REFUNDS, SUPPORT, TASKS, today, VERA, ZONE } from './support/scene';
import { until } from './support/until';
import { workbook } from './russian/workbook';

const company_id = HELIO;

const contactOf = (cluster: Cluster, contact_id: string) =>
  cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', { company_id, contact_id });

const happened = (cluster: Cluster, contact: string, fact: string) =>
  until(fact, async () => (await contactOf(cluster, contact)).facts.some((it) => it.name === fact));

async function finishWrapUp(cluster: Cluster, agent_id: string, wrapUpCode: string) {
  const { offerId } = await cluster.slot(agent_id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id, offerId, wrapUpCode });
}

/** A recorded call of at least a second, which Vera has answered and wrapped up. */
async function answeredCall(cluster: Cluster, phones: Phones): Promise<string> {
  await phones.seat(VERA);
  const caller = await phones.dial(SUPPORT.number);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await happened(cluster, contactId, 'RecordingStarted');
  const { connectedAtMs } = (await contactOf(cluster, contactId)).contact!;
  await until('a second is recorded', async () => Date.now() > Number(connectedAtMs) + 1000);
  await caller.hangUp();
  await finishWrapUp(cluster, VERA.id, 'solved');
  await happened(cluster, contactId, 'RecordingEnded');
  return contactId;
}

/** Presses a key until the focused element has that text, or a link that ends with it. */
async function pressUntil(page: Page, key: string, wanted: string) {
  const reached = () =>
    page.evaluate(
      (it) => document.activeElement?.textContent === it || document.activeElement?.getAttribute('href')?.endsWith(it),
      wanted,
    );
  for (let count = 0; !(await reached()); count++) {
    expect(count, `${wanted} is reached`).toBeLessThan(60);
    await page.keyboard.press(key);
  }
}

test('a manager reads all facts of a call in Russian, with names and local times', async ({
  cluster,
  phones,
  signIn,
}) => {
  const contact = await answeredCall(cluster, phones);
  const page = await signIn('manager', `/${HELIO}/calls/${contact}`, { language: 'ru' });
  await page.getByRole('button', { name: /^Показать.* событи/ }).click();
  const facts = page.locator('.facts');
  await facts.getByText('Соединено с оператором · Vera Schneider · Technical support').waitFor();
  await expect(facts).not.toContainText(/_|[a-z][A-Z]|Другое событие/);
  for (const kind of ['Обращение поступило', 'Направлено в очередь']) await facts.getByText(kind).click();
  await expect(facts).toContainText('заказчик Helio Mobile, голосовое меню Technical support');
  const queued = (await contactOf(cluster, contact)).facts.find((it) => it.name === 'ContactQueueRequested')!;
  const since = `${new Date(Number(queued.occurredAtMs)).toISOString().slice(0, 11)}${/since ([\d:]+)/.exec(queued.text)![1]}Z`;
  await expect(facts).toContainText(`ждёт с ${new Date(since).toLocaleTimeString('ru', { timeZone: ZONE })}`);
});

test('a manager gets from the overview to a recording by keyboard; a reader is not offered it @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  const contact = await answeredCall(cluster, phones);
  const page = await signIn('manager');
  await railOf(page).waitFor();
  await pressUntil(page, 'Tab', 'Contacts');
  await page.keyboard.press('Enter');
  await page.locator(`tbody a[data-row][href$="${contact}"]`).waitFor();
  await pressUntil(page, 'j', contact);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Listen', exact: true }).waitFor();
  await pressUntil(page, 'Tab', 'Listen');
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => Number(document.querySelector('audio')?.currentTime) > 0.2);
  await until('the audit log has it', async () =>
    JSON.stringify(await cluster.get('/v1/audit')).includes('recording_heard'),
  );
  await openPage(page, 'Reports', 'Overview');
  await page.getByRole('search').waitFor();
  await page.keyboard.press('Shift+Slash');
  await expect(page.getByRole('region', { name: 'Keyboard shortcuts' })).toBeVisible();
  await page.keyboard.press('Escape');
  await page.keyboard.press('/');
  await page.keyboard.type(contact);
  await page.keyboard.press('Enter');
  await page.waitForURL(`**/calls/${contact}`);

  const reader = await signIn('reader', `/${HELIO}/calls/${contact}`);
  await reader.getByText('Recording began', { exact: true }).waitFor();
  await expect(reader.getByRole('button', { name: 'Listen', exact: true })).toHaveCount(0);
});

test('each of today’s figures opens as many calls, and the month’s cost leads to a call’s seconds', async ({
  cluster,
  phones,
  signIn,
}) => {
  await answeredCall(cluster, phones);
  const caller = await phones.dial(REFUNDS.number);
  const total = async () =>
    (await cluster.get('/v1/companies/{company_id}/report', { company_id, period: today() })).total!;
  await until('the second caller waits', async () => (await total()).enteredCount === '2');
  await caller.hangUp();
  await until('the second caller has abandoned', async () => (await total()).abandonedCount === '1');
  const running = () => cluster.get('/v1/companies/{company_id}/invoices/running', { company_id });
  await until('the call is charged', async () => (await running()).totalMicros === '600000');

  // At this width the table of queues has all its columns.
  const page = await signIn('manager', '/', { viewport: { width: 1600, height: 900 } });
  await page.getByRole('heading', { name: 'Today: 2 contacts' }).waitFor();
  await expect(page.locator('.key span', { hasText: '1 abandoned' })).toBeVisible();
  await page.getByRole('table', { name: 'Today by queue' }).waitFor();
  expect(await followCounts(page)).toBeGreaterThanOrEqual(4);
  await expect(page.locator('aside .sum')).toContainText(euros(600_000));
  await page.getByRole('link', { name: 'See what each second cost' }).click();
  await page.locator('.items tbody a').first().click();
  await page.getByText('charge begins').waitFor();
  const heading = await page.locator('.item h2').innerText();
  await page.reload();
  await expect(page.locator('.item h2')).toHaveText(heading);
});

test('a call of the running month is disputed from its page, and the operator answers', async ({
  cluster,
  phones,
  signIn,
}) => {
  const contact = await answeredCall(cluster, phones);
  const running = () => cluster.get('/v1/companies/{company_id}/invoices/running', { company_id });
  await until('the call is charged', async () => (await running()).totalMicros === '600000');
  const page = await signIn('manager', `/${HELIO}/calls/${contact}`);
  await page.getByRole('button', { name: 'Dispute this call' }).click();
  await submit(page, 'Dispute this call', { 'What is wrong?': 'A test call' });
  await page.getByRole('heading', { level: 1, name: '€0.60 disputed' }).waitFor();
  await page.getByRole('link', { name: /not invoiced yet$/ }).click();
  expect((await workbook(page, 'Download the items so far')).rows.flat()).toContain(contact);

  const operator = await signIn('administrator', '/admin/billing');
  await operator.getByRole('link', { name: 'A test call' }).click();
  await operator.getByRole('button', { name: 'Answer' }).click();
  await operator.getByLabel('Amount to credit').fill('0.60');
  await submit(operator, 'Answer', { Answer: 'Agreed' });
  await operator.getByText('The credit note comes with the month’s invoice.').waitFor();
});

test('the player marks a hold and a pause of the recording', async ({ cluster, phones, signIn }) => {
  await phones.seat(VERA);
  const caller = await phones.dial(SUPPORT.number);
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');
  await happened(cluster, contact_id, 'RecordingStarted');
  const call = { contact_id, agentId: VERA.id };
  await cluster.post('/v1/contacts/{contact_id}:hold', call);
  await cluster.slot(VERA.id, 'ON_HOLD');
  await cluster.post('/v1/contacts/{contact_id}:retrieve', call);
  for (const action of ['RECORDING_ACTION_PAUSE', 'RECORDING_ACTION_RESUME'] as const) {
    await cluster.post('/v1/contacts/{contact_id}:record', { ...call, action });
  }
  const resumedAt = Date.now();
  await until('a second more is recorded', async () => Date.now() > resumedAt + 1000);
  await caller.hangUp();
  await happened(cluster, contact_id, 'RecordingEnded');
  const page = await signIn('manager', `/${HELIO}/calls/${contact_id}`);
  await page.getByRole('button', { name: 'Listen', exact: true }).click();
  await expect(page.locator('.recording').getByRole('button')).toHaveText([
    'Show transcript',
    /^Hold 0:/,
    /^Recording paused 0:/,
  ]);
  await expect(page.locator('.waveform .mark')).toHaveCount(2);
});

test('a consultation and transfer is one contact with two agents, its final result and its note', async ({
  cluster,
  phones,
  signIn,
}) => {
  await phones.seat(VERA);
  await phones.seat(MIRA);
  const caller = await phones.dial(SUPPORT.number);
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');
  await happened(cluster, contact_id, 'ContactConnected');
  await cluster.post('/v1/contacts/{contact_id}:consult', { contact_id, agentId: VERA.id, toAgentId: MIRA.id });
  await happened(cluster, contact_id, 'ConsultationBegan');
  await cluster.post('/v1/contacts/{contact_id}:handOver', { contact_id, agentId: VERA.id });
  await finishWrapUp(cluster, VERA.id, 'solved');
  await cluster.post('/v1/agents/{agent_id}:noteContact', { agent_id: MIRA.id, note: MARKUP });
  await caller.hangUp();
  await finishWrapUp(cluster, MIRA.id, 'sold');
  await until('the result is reported', async () => (await contactOf(cluster, contact_id)).wrapUpCode === 'sold');

  const page = await signIn('manager', `/${HELIO}/calls?agent=${VERA.id}&result=sold`);
  const row = page.locator('tbody tr', { has: page.locator(`a[href$="${contact_id}"]`) });
  for (const text of ['Vera Schneider → Mira Lindt', 'Technical support', 'Plan sold', MARKUP]) {
    await expect(row).toContainText(text);
  }
  await row.getByRole('link').click();
  await page.getByText('Vera Schneider called Mira Lindt for a consultation').waitFor();
  await page.getByText('Vera Schneider transferred the call to Mira Lindt').waitFor();
  await page.getByRole('row', { name: /^Vera Schneider.*Problem solved$/ }).waitFor();
  await page.getByRole('row', { name: /^Mira Lindt.*after a warm transfer.*Plan sold$/ }).waitFor();
  await expect(page.locator('.said', { hasText: MARKUP })).toBeVisible();
});

test('a callback is listed until it is cancelled', async ({ cluster, signIn }) => {
  const page = await signIn('manager', `/${HELIO}/callbacks`, { prepare: (it) => it.clock.install() });
  const dueAtMs = String(Date.now() + 3_600_000);
  const callback = { company_id, queueId: SUPPORT.id, number: '+49 171 39200 98', dueAtMs, author: 'portal test' };
  const { contactId } = await cluster.post('/v1/companies/{company_id}/callbacks', callback);
  const openCount = async () =>
    (await cluster.get('/v1/companies/{company_id}/callbacks', { company_id })).callbacks.length;
  await expect.poll(openCount).toBe(1);
  await page.clock.fastForward('01:00');
  const row = page.getByRole('table', { name: 'Open callbacks' }).locator('tr', { hasText: '··· 98' });
  await row.getByRole('link').click();
  await page.getByRole('heading', { level: 1, name: 'callback scheduled' }).waitFor();
  await page.goBack();
  await row.waitFor();
  await cluster.closeContact(HELIO, contactId);
  await expect.poll(openCount).toBe(0);
  await page.clock.fastForward('01:00');
  await expect(row).toBeHidden();
});

test('the live page follows the waiting contacts by its stream', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', `/${HOSTILE}/live`);
  const waiting = page.locator('.figures div', { hasText: 'waiting' }).locator('dd');
  await expect(waiting).toHaveText('0');
  // Only the stream that is open can bring news from now on.
  await page.route(/\/v1\//, () => {});
  const contact = await cluster.openContact(HOSTILE, TASKS.id, MARKUP);
  await expect(waiting).toHaveText('1');
  await cluster.closeContact(HOSTILE, contact);
  await expect(waiting).toHaveText('0');
});
