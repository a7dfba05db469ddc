// The administrator's pages: configuration, people and keys, and the audit log.
import { submit } from './support/dialog';
import { expect, readOnlyTest, test } from './support/fixtures';
import { QUIET, VERA } from './support/scene';
import { until } from './support/until';

test('a document’s changes and mistakes are shown before it is applied @short', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/document');
  const plan = async (document: string) => {
    await page.getByLabel('Document', { exact: true }).fill(document);
    await page.getByRole('button', { name: 'What would change?' }).click();
  };
  await plan(cluster.document);
  await page.getByText('nothing would change').waitFor();
  await plan(cluster.document.replace('wrap_up: 10m', 'wrap_up: soon'));
  await page
    .locator('.faults li')
    .first()
    .getByRole('button', { name: /Line \d+/ })
    .click();
  expect(await page.evaluate(() => String(window.getSelection()))).toContain('wrap_up: soon');

  await plan(cluster.document.replace('\nskills:\n', '\nskills:\n  - { id: skl_fi, name: Finnish }\n'));
  await expect(page.locator('.changes b')).toHaveText(['Finnish']);

  const changed = cluster.document.replace('wrap_up: 10m', 'wrap_up: 11m');
  await plan(changed.replace(new RegExp(`^.*${QUIET}.*\n`, 'm'), ''));
  await page.getByText('2 changes against revision').waitFor();
  await expect(page.locator('.changes b'), 'removals come first').toHaveText(['Quiet', 'Technical support']);
  await page.getByRole('button', { name: 'Apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('group', { name: 'This removes 1 item' }).getByText('Quiet').waitFor();
  expect(await dialog.locator('form').evaluate((form: HTMLFormElement) => form.checkValidity())).toBe(false);
  await dialog.getByLabel('type the number of removals').fill('1');
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await expect(page.getByText(/Revision \d+ is applied/)).toBeVisible();
});

test('a person is added, gets a link that is shown once, and is removed', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/access');
  const login = 'lea@helio.example';
  await page.getByRole('button', { name: 'Add a person' }).click();
  await page
    .getByRole('dialog')
    .getByLabel(/^Login/)
    .fill(login.toUpperCase());
  await page.getByRole('dialog').getByLabel('Helio Mobile').check();
  await submit(page, 'Add a person', { Name: '=Lea' });
  const once = page.getByRole('region', { name: 'Send this link to =Lea.' });
  expect(await once.getByRole('textbox').inputValue()).toContain(`${cluster.http}/welcome#`);
  await once.getByRole('button', { name: 'Done' }).click();
  await once.waitFor({ state: 'detached' });
  await page
    .getByRole('region', { name: '=Lea' })
    .filter({ hasText: login })
    .getByRole('button', { name: 'Remove' })
    .click();
  await submit(page, 'Remove');
  await expect(page.getByRole('cell', { name: login })).toHaveCount(0);
});

test('a key works until it is revoked, and the audit log has that and a forced state @short', async ({
  cluster,
  signIn,
}) => {
  const page = await signIn('administrator', '/setup/access');
  await page.getByRole('button', { name: 'Make a key' }).click();
  await page.getByLabel('What it is for').fill('wallboard');
  await submit(page, 'Make a key');
  const key = await page
    .getByRole('region', { name: 'This is the key “wallboard”.' })
    .getByRole('textbox')
    .inputValue();
  const status = async () =>
    (await fetch(`${cluster.http}/session`, { headers: { authorization: `Bearer ${key}` } })).status;
  await expect.poll(status).toBe(200);
  await page.getByRole('button', { name: 'Revoke: wallboard' }).click();
  await page.getByText('It stays revoked whatever document is applied.').waitFor();
  await submit(page, 'Revoke');
  await expect.poll(status).toBe(401);

  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const forced = { presence: 'PRESENCE_WANTED_SIGNED_OUT', author: 'Ada', reason: 'left her desk' } as const;
  await cluster.post('/v1/agents/{agent_id}:force', { agent_id: VERA.id, ...forced });
  await until('the audit log has both', async () => {
    const actions = new Set((await cluster.get('/v1/audit')).entries.map((it) => it.entry?.action));
    return actions.has('key_revoked') && actions.has('agent_forced');
  });
  await page.goto('/setup/audit');
  await page.getByText(/entries, none changed or removed since/).waitFor();
  await expect(page.getByRole('row').filter({ hasText: 'revoked a key' })).toContainText(/Ada.*wallboard/);
  await expect(page.getByRole('table')).toContainText('added skill Helio support');
  await expect(page.getByRole('table')).not.toContainText(/\b[a-z]{3}_|unknown/);
  await expect(page.getByRole('row').filter({ hasText: 'forced an agent’s state' })).toContainText(
    /left her desk.*Vera Schneider/,
  );
});

readOnlyTest('a bookmark of the audit page keeps its filter at the page’s new address', async ({ signIn }) => {
  const page = await signIn('administrator', '/admin/audit?actor=ada');
  await expect(page).toHaveURL(/\/setup\/audit\?actor=ada$/);
});
