// Invitations, as one file and by e-mail.
import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test, type SignIn } from '../support/fixtures';
import { MailServer } from './mailServer';
import { button, downloaded } from './steps';

const linkIn = (text = '') => /http[^\s"]+#[^\s"]+/.exec(text)![0];

/** Follows an invitation, and chooses a password. */
async function accept(signIn: SignIn, link: string, login: string) {
  const page = await signIn(null, link);
  await expect(page.getByLabel('Login')).toHaveValue(login);
  await page.getByLabel('Password, at least').fill('a long enough password');
  await page.getByLabel('The same again').fill('a long enough password');
  await button(page, 'Save and sign in').click();
  await expect(page).not.toHaveURL(/welcome/);
  return page;
}

test('an agent signs in with a link from the file @short', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/agents');
  await button(page, 'Add an agent').click();
  await submit(page, 'Add an agent', { Name: 'Zoe Hartmann' });
  await page.locator('input[type=email]').fill('zoe@northwind.example');
  await page.getByLabel('Select all').check();
  await button(page, 'Invite').click();
  for (const text of ['3 people get', 'No sign-in: Pia.', 'Not applied yet: Zoe Hartmann.', 'No mail server.'])
    await expect(page.getByRole('dialog')).toContainText(text);
  const [headings, ...rows] = (await downloaded(page, 'Download the invitations')).trim().split('\r\n');
  expect(headings).toBe('"Name","Login","Link","Valid until"');
  expect(rows).toHaveLength(3);

  const link = linkIn(rows.find((it) => it.startsWith('"Vera Schneider","vera"')));
  const desk = await accept(signIn, link, 'vera');
  await expect(button(desk, 'Start shift')).toBeVisible();
  await desk.goto(link);
  await expect(desk.getByText('This link was used')).toBeVisible();
  await expect(desk.locator('form')).toHaveCount(0);
  await desk.getByRole('link', { name: 'Sign in' }).click();
  await expect(button(desk, 'Start shift')).toBeVisible();
  await button(page.getByRole('dialog'), 'Close').click();
  await button(page, 'Invite').click();
  await expect(page.getByText('they can already sign in: 1.')).toBeVisible();
});

const mailTest = test.extend<{ mail: MailServer }>({
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
  mail: ({}, provide) => provide(new MailServer()),
  settings: async ({ mail }, provide) => {
    await provide(await mail.listen());
    mail.close();
  },
  seed: 'empty',
});

mailTest('e-mails pass a refused recipient, stop at an outage, and go out once', async ({ cluster, mail, signIn }) => {
  const inOutage = ['dan', 'dea', 'dov'];
  const names = ['bea', 'cem', ...inOutage, 'eva'];
  await cluster.add({ people: names.map((it) => `{ login: ${it}@n.example, name: '=${it}', role: supervisor }`) });
  mail.refusals.set('bea@n.example', '550 no such mailbox');
  for (const it of inOutage) mail.refusals.set(`${it}@n.example`, '421 shutting down');
  const page = await signIn('administrator', '/setup/access');
  await button(page, 'Invite all without a password').click();
  await button(page, 'Send by e-mail').click();
  await expect(page.getByText('Sent: 1 of 7. Stopped.')).toBeVisible();
  const failures = page.getByRole('list', { name: 'Not invited' }).getByRole('listitem');
  await expect(failures).toHaveText([
    /ada.*not an e-mail address/,
    /bea.*no such mailbox/,
    ...inOutage.map((it) => new RegExp(`${it}.*unavailable`)),
  ]);
  await expectAccessible(page);

  for (const it of inOutage) mail.refusals.delete(`${it}@n.example`);
  await button(page, 'Send the 6 unsent').click();
  await expect(button(page, 'Send the 2 unsent')).toBeVisible();
  expect(mail.mails.map((it) => it.to)).toEqual(['cem', 'eva', ...inOutage].map((it) => `${it}@n.example`));
  const rows = (await downloaded(page, 'Download the unsent')).trim().split('\r\n');
  expect(rows.map((it) => it.split(',')[0])).toEqual(['"Name"', '"Ada"', `"'=bea"`]);

  const invited = await accept(signIn, linkIn(mail.mails[0]?.text), 'cem@n.example');
  expect(await (await invited.request.get('/session')).json()).toMatchObject({ name: '=cem' });
  await page.goto('/setup/audit');
  await expect(page.getByRole('row', { name: 'sent an invitation by e-mail' })).toHaveCount(5);
});
