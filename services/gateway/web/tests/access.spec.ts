// Signing in, what each visitor sees, hostile names, and what a page says when there is nothing or a service is away.
import type { Page } from '@playwright/test';

import { OTHER_HOST } from './support/chromium';
import { expect, readOnlyTest, test } from './support/fixtures';
import { entriesOf, openPage } from './support/navigation';
import { fail, timeOut } from './support/outage';
import { CLIENT_KEY, FORMULA, HELIO, HOSTILE, MARKUP, QUIET, TASKS } from './support/scene';

async function enterKey(page: Page, key: string) {
  const field = page.getByLabel('API key', { exact: true });
  await page.getByRole('button', { name: 'Sign in' }).first().waitFor();
  // Where people sign in as well, the field for keys is folded.
  if (!(await field.isVisible())) await page.getByText('Use an API key').click();
  await field.fill(key);
  await field.press('Enter');
}

readOnlyTest(
  'a wrong key is refused in words, a right one signs in, and signing out forgets it @short',
  async ({ signIn }) => {
    const page = await signIn(null);
    await enterKey(page, 'no-such-key');
    await expect(page.getByRole('alert').filter({ hasText: 'does not know this key' })).toBeVisible();
    await enterKey(page, CLIENT_KEY);
    await page.waitForURL(`**/${HELIO}`);
    await page.getByRole('button', { name: 'helio' }).click();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('button', { name: 'Sign in' }).first().waitFor();
    expect(await page.evaluate(() => sessionStorage.getItem('trunkline-key'))).toBeNull();
  },
);

readOnlyTest(
  'a key in a link signs in on loopback; on another host it is sent only after a yes',
  async ({ cluster, signIn }) => {
    const page = await signIn(null, `/?key=${CLIENT_KEY}`);
    await expect(page).toHaveURL(`/${HELIO}`);
    const sent: unknown[] = [];
    page.on('request', (request) => request.url().includes(OTHER_HOST) && sent.push(request.headers().authorization));
    const elsewhere = cluster.http.replace('127.0.0.1', OTHER_HOST);
    await page.goto(`${elsewhere}/?key=${CLIENT_KEY}`);
    await page.getByRole('button', { name: 'Ignore the key' }).click();
    await page.getByLabel('Password').waitFor();
    expect(page.url()).not.toContain('key');
    await page.goto('about:blank');
    await page.goto(`${elsewhere}/#key=${CLIENT_KEY}`);
    await page.getByRole('heading', { name: 'Sign in with the key in this link?' }).waitFor();
    expect(sent.filter(Boolean)).toEqual([]);
    await page.getByRole('button', { name: 'Sign in with this key' }).click();
    await page.waitForURL(`**/${HELIO}`);
  },
);

readOnlyTest('pages follow from the role, also when every service is late', async ({ signIn }) => {
  for (const [role, has, lacks] of [
    ['administrator', ['Floor', 'Intraday', 'Desk', 'Billing', 'Margin'], []],
    ['supervisor', ['Floor', 'Intraday', 'Desk'], ['Billing', 'Margin']],
    ['agent', ['Desk'], ['Floor', 'Overview']],
    ['manager', ['Overview', 'Invoices', 'Disputes', 'Exports'], ['Desk', 'Floor']],
  ] as const) {
    const page = await signIn(role, '/', { prepare: (it) => timeOut(it, /\/v1\//) });
    const names = new Set((await entriesOf(page)).map((it) => it.name));
    expect(
      [...has, ...lacks].filter((it) => names.has(it)),
      role,
    ).toEqual(has);
    await page.close();
  }
});

readOnlyTest('another client’s pages are not found, whether there is such a client or not', async ({ signIn }) => {
  const page = await signIn({ key: CLIENT_KEY });
  await page.waitForURL(`**/${HELIO}`);
  const foreign = [
    `/${QUIET}`,
    '/cmp_none/calls',
    `/${HELIO}/calls/ctc_none`,
    `/queues/${TASKS.id}`,
    '/floor',
    '/margin',
  ];
  for (const at of foreign) {
    await page.goto(at);
    await expect(page.getByRole('heading', { name: 'Nothing is here' }), at).toBeVisible();
    await expect(page.locator('body')).not.toContainText('Quiet');
  }
});

readOnlyTest('a session that has ended says so, and the next one goes on at the same address', async ({ signIn }) => {
  const page = await signIn('manager', `/${HELIO}/calls?outcome=abandoned`, { prepare: (it) => it.clock.install() });
  await page.getByText('No contact matches.').waitFor();
  // As when the person signs out in another window.
  await page.request.delete('/session', { headers: { 'x-trunkline-portal': '1' } });
  await page.clock.fastForward('01:00');
  await expect(page.getByRole('alert').filter({ hasText: 'Your session has ended' })).toBeVisible();
  await enterKey(page, CLIENT_KEY);
  await page.getByRole('combobox', { name: 'Outcome' }).waitFor();
  await expect(page).toHaveURL(`/${HELIO}/calls?outcome=abandoned`);
});

readOnlyTest('names stay text @short', async ({ signIn }) => {
  const page = await signIn('administrator', `/${HOSTILE}`);
  await page.locator('.now .figures').waitFor();
  await expect(page.getByLabel('Client')).toContainText(MARKUP);
  await page.goto(`/queues/${TASKS.id}`);
  await page.getByRole('heading', { name: FORMULA }).waitFor();
  await page.goto(`/${HOSTILE}/wall`);
  await page.getByRole('heading', { name: MARKUP }).waitFor();
  await expect(page.locator('img')).toHaveCount(0);
});

readOnlyTest('a client whose first call is still to come reads so on every page', async ({ signIn }) => {
  const page = await signIn('administrator', `/${QUIET}`);
  for (const [group, name, said] of [
    ['Reports', 'Overview', 'No contacts today yet'],
    ['Floor', 'Live', 'No contact is waiting.'],
    ['Reports', 'Reports', 'No contacts in this period.'],
    ['Contacts', 'All contacts', 'No contacts yet.'],
    ['Billing', 'Invoices', 'Nothing is charged yet.'],
    ['Clients', 'Agreement', 'No contract is in force on this day.'],
  ] as const) {
    await openPage(page, group, name);
    await expect(page.getByText(said).first()).toBeVisible();
  }
});

test('a service that is away is named in its place, with the time of the figures that stay', async ({
  phones,
  signIn,
}) => {
  await (await phones.dial('+493023125901')).hangUp();
  const page = await signIn('manager', '/', { prepare: (it) => it.clock.install() });
  const today = page.getByRole('heading', { name: /^Today: 1 contact/ });
  const notice = page.getByText(/reporting does not answer now\. These are of \d\d:\d\d:\d\d/).first();
  await today.waitFor();
  await fail(page, /\/report\?/, 'reporting');
  await page.clock.fastForward('01:00');
  await expect(notice).toBeVisible();
  await expect(today).toBeVisible();
  await page.unrouteAll();
  await page.clock.fastForward('01:00');
  await expect(notice).toBeHidden();
});

readOnlyTest('no page says “none” or shows a zero when its requests fail', async ({ signIn }) => {
  const page = await signIn('manager', '/', { prepare: (it) => timeOut(it, /\/v1\//) });
  await page.waitForURL(`**/${HELIO}`);
  const pages = 'live wall reports calls calls/ctc_any invoices invoices/2026-01 disputes exports agreement'.split(' ');
  for (const at of ['', ...pages]) {
    await page.goto(`/${HELIO}/${at}`);
    await page.getByText('Not known now: billing did not answer in time.').first().waitFor();
    const text = (await page.locator('main, aside').allInnerTexts()).join('\n');
    expect(text, at).not.toMatch(/\b(No|None|Nothing|Nobody)\b|(^|\s|€)0(\.0+%?|:00)?(\s|$)/);
  }
});
