// Takes the pictures of docs/images from the demo: ./dev portal --screenshots
import type { FrameLocator, Page } from '@playwright/test';

import { submit } from '../tests/support/dialog';
import { AURORA, lastInvoice } from '../tests/support/figures';
import { expect, test } from '../tests/support/fixtures';

async function save(page: Page, name: string): Promise<void> {
  await page.locator('h1').first().waitFor();
  // Nothing is asserted here, and a page's blocks arrive one after the other.
  await page.waitForTimeout(4000);
  await page.screenshot({ path: `../../../docs/images/${name}.png` });
}

test('the client’s pages', async ({ cluster, signIn }) => {
  const page = await signIn('manager');
  await save(page, 'overview');
  const { invoice } = await lastInvoice(cluster);
  const { items } = await cluster.get('/v1/companies/{company_id}/items', {
    ...AURORA,
    month: invoice.month,
    pageSize: 1,
  });
  await page.goto(
    `/cmp_aurora/invoices/${invoice.month}?${new URLSearchParams({ line: items[0]!.lineId, item: items[0]!.itemId })}`,
  );
  await save(page, 'invoice');
  await page.goto('/cmp_aurora/agreement');
  await save(page, 'agreement');
});

test('the reconciliation', async ({ cluster, signIn }) => {
  const { from, to } = await lastInvoice(cluster);
  const page = await signIn('manager', `/cmp_aurora/reports?from=${from}&to=${to}`);
  await page.getByRole('link', { name: 'From report to invoice' }).click();
  await page.getByText('Report and invoice agree').waitFor();
  await save(page, 'reconciliation');
});

test('the set-up', async ({ signIn }) => {
  await save(await signIn('administrator', '/setup/queues?id=que_aurora-bookings'), 'admin');
});

test('all contacts, with the search', async ({ signIn }) => {
  const page = await signIn('supervisor', '/all/calls');
  await page.getByRole('combobox', { name: 'Find', exact: true }).fill('booking');
  await save(page, 'contacts');
});

test('the week’s roster', async ({ signIn }) => {
  await save(await signIn('supervisor', '/schedule'), 'schedule');
});

test('the checklist', async ({ signIn }) => {
  await save(await signIn('administrator', '/setup/start'), 'start');
});

test('a campaign’s lists', async ({ signIn }) => {
  const page = await signIn('supervisor', '/campaigns');
  await page.getByRole('link', { name: 'Winter renewals' }).click();
  await page.getByRole('link', { name: 'Lists', exact: true }).click();
  await page.getByRole('link', { name: /^Recycle/ }).click();
  await save(page, 'campaign-lists');
});

test('the form editor', async ({ signIn }) => {
  const page = await signIn({ login: 'vera' }, '/cmp_aurora/forms?id=frm_aurora-voice');
  await page.getByRole('button', { name: 'Quoted the full price', exact: true }).click();
  await page.getByLabel('Answer', { exact: true }).selectOption('Multiple choice');
  await page.getByRole('button', { name: 'Add a choice' }).click();
  const choices = ['Total, with fee and fare difference', 'Only a part, or no total', 'No price, or a wrong one'];
  for (const [at, text] of choices.entries()) {
    await page.getByRole('textbox', { name: `Choice ${at + 1}`, exact: true }).fill(text);
    await page.getByRole('textbox', { name: `Points: Choice ${at + 1}` }).fill(String(2 - at));
  }
  await page
    .getByLabel(/^Guidance, which/)
    .fill('The agent names one total for all travellers before the caller agrees.');
  const preview = page.getByRole('complementary', { name: 'Preview' });
  await preview.getByLabel('Only a part').check();
  for (const answer of await preview.getByRole('radio', { name: /^(Yes|3)$/ }).all()) await answer.check();
  await preview.evaluate((it) => it.scrollTo(0, 0));
  await save(page, 'form-editor');
});

test('an evaluation', async ({ signIn }) => {
  const page = await signIn({ login: 'vera' });
  await page.getByRole('table', { name: 'To score' }).getByRole('link').first().click();
  await page.getByRole('region', { name: 'Transcript' }).getByRole('listitem').first().waitFor();
  const answers = await page.getByRole('radio', { name: /^(Yes|4)$/ }).all();
  for (const answer of answers.slice(0, 4)) await answer.check();
  await save(page, 'evaluation');
});

test('the desk', async ({ signIn }) => {
  const page = await signIn('agent');
  for (const name of ['Start shift', 'Use this browser', 'Available']) await page.getByRole('button', { name }).click();
  await page.getByRole('main').getByRole('button', { name: 'Answer' }).click();
  await page.getByLabel('Booking changed').check();
  await page.getByRole('textbox', { name: 'Note' }).fill('Wants to fly on 16 January instead of the 9th, same hotel.');
  await page.getByRole('button', { name: 'Transfer' }).click();
  await page.getByRole('searchbox').fill('travel');
  await save(page, 'desk');
  await page.getByRole('main').getByRole('button', { name: 'Hang up' }).click();
  await page.getByRole('button', { name: 'Finish wrap-up' }).waitFor();
  await page.getByRole('button', { name: 'End shift' }).click();
  await expect(page.getByRole('button', { name: 'Start shift' })).toBeVisible();
});

test('a chat', async ({ cluster, signIn }) => {
  const desk = await signIn({ login: 'leon' });
  const press = (name: string) => desk.getByRole('button', { name, exact: true }).click();
  const work = desk.getByRole('region', { name: 'My work' });
  for (const name of ['Start shift', 'Available']) await press(name);
  await expect(desk.getByRole('heading', { name: /^Waiting for|^Aurora/ })).toBeVisible();
  const site = await signIn(null, cluster.site, { viewport: { width: 1100, height: 720 } });
  await site.getByRole('button', { name: 'Chat', exact: true }).click();
  const chat = site.frameLocator('iframe');
  const write = async (within: Page | FrameLocator, name: string, text: string) => {
    await within.getByRole('textbox', { name, exact: true }).fill(text);
    await within.getByRole('textbox', { name, exact: true }).press('Enter');
    await desk.getByRole('log').getByText(text).waitFor();
  };
  await chat.getByRole('textbox', { name: /^Your name/ }).fill('Katrin Vogel');
  await Promise.all([
    write(chat, 'Message', 'Can I fly to Lisbon a week later?'),
    work.getByRole('button', { name: /Katrin/ }).click(),
  ]);
  await press('Accept');
  await write(desk, 'Reply', 'Of course, Katrin. What is your booking number?');
  await write(chat, 'Message', 'It is AT-48213, for two adults on 9 May.');
  await write(desk, 'Reply', 'Thank you. I am checking the seats with the airline.');
  await press('Internal note');
  await write(desk, 'Internal note', 'Two seats held on 16 May, same hotel. The fee is €35.');
  await press('Reply to Katrin');
  await write(chat, 'Message', 'So can you move it?');
  await press('Open a case');
  await submit(desk, 'Open a case', {
    Subject: 'Move the trip by a week',
    'Due in working hours (empty: unchanged)': '8',
  });
  for (const [name, text] of [
    ['Inês Duarte', 'Which hotels have a pool?'],
    ['Helen Marsh', 'My name is misspelt.'],
  ]) {
    const inbox = { ...AURORA, inbox_id: 'inb_aurora-app' };
    await cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', {
      ...inbox,
      externalId: name,
      address: name,
      name,
      text,
    });
  }
  await desk.getByLabel('Booking changed').check();
  await desk.getByRole('textbox', { name: 'Note', exact: true }).fill('Moved from 9 to 16 May.');
  await desk.getByRole('searchbox', { name: 'Find a reply' }).fill('booking');
  await desk.getByRole('button', { name: /^Booking changed/ }).click();
  await desk.keyboard.type('16 May');
  await save(desk, 'desk-chat');
  await save(site, 'web-chat');
  await press('End shift now');
});

// Last, because Borealis' queue takes a minute or two to back up.
test('the floor', async ({ cluster, signIn }) => {
  // A slow run has missed the first rush, and the next is ten minutes later.
  test.setTimeout(800_000);
  const waiting = async () =>
    (await cluster.get('/v1/companies/{company_id}/live', { company_id: 'cmp_borealis' })).waitingCount;
  await expect.poll(waiting, { timeout: 720_000 }).toBeGreaterThan(0);
  await save(await signIn('supervisor'), 'floor');
});
