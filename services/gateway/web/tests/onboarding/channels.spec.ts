// Agents' channels: from a spreadsheet, in bulk, and without a phone.
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { CHATS, HELIO } from '../support/scene';
import { until } from '../support/until';
import { applyChanges, button, downloaded } from './steps';

test.describe('from nothing', () => {
  test.use({ seed: 'empty' });

  test('imported agents get channels in bulk, and extensions with calls', async ({ signIn }) => {
    const page = await signIn('administrator', '/setup/import');
    const rows = ['Anna,,,,,,"звонки, чат 3",', 'Ben,,,,,,fax,', 'Cleo,,,,,,chat 99,'];
    const buffer = Buffer.from((await downloaded(page, 'Download a template')) + rows.join('\r\n'));
    await page.getByLabel('Drop a spreadsheet here').setInputFiles({ name: 'staff.csv', mimeType: 'text/csv', buffer });
    await expect(page.getByRole('row', { name: 'Anna' })).toContainText('Calls, Chats 3');
    for (const cause of ['There is no channel “fax”', 'or 1 for calls: chat 99']) {
      const cell = page.getByRole('row', { name: cause }).getByRole('textbox');
      await cell.fill('chat 2');
      await cell.press('Enter');
      await expect(cell).toBeHidden();
    }
    await page.locator('.side-form button.main').click();
    await button(page, /^Apply \d+ change/).waitFor();
    await applyChanges(page, 2);
    await page.reload();
    await expect(page.getByRole('row', { name: 'Ben' })).toHaveText(/Chats 2$/);

    await page.getByLabel('Select all').check();
    await button(page, 'Set channels').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Chats').selectOption('None');
    await button(dialog, 'Set channels').click();
    await expect(dialog).toContainText('No channel would be left for: Ben, Cleo.');
    await dialog.getByLabel('Chats').selectOption('unchanged');
    await dialog.getByLabel('Calls').selectOption('Up to 1');
    await dialog.getByLabel('E-mails').selectOption('Up to 5');
    await submit(page, 'Set channels');
    await applyChanges(page, 3);
    await page.reload();
    await page.getByRole('row', { name: 'Ben' }).waitFor();
    expect((await downloaded(page, 'Export as a spreadsheet')).match(/"voice.*/g)).toEqual([
      '"voice, chat 3, email 5","1001"',
      '"voice, chat 2, email 5","1002"',
      '"voice, chat 2, email 5","1003"',
    ]);
  });
});

test('an agent who only chats is never asked for a phone', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/agents');
  await button(page, 'Add an agent').click();
  await submit(page, 'Add an agent', { Name: 'Zoe' });
  const form = page.getByRole('region', { name: 'Zoe' });
  await form.locator('input[type=email]').fill('zoe@n.example');
  await form.getByLabel('Skills').selectOption('Helio support');
  await form.getByRole('combobox', { name: 'Chats' }).selectOption('Up to 2');
  await form.getByRole('combobox', { name: 'Calls' }).selectOption('None');
  await expect(form.getByLabel(/Extension|Phone password/)).toHaveCount(0);
  await applyChanges(page, 2);

  await until('the services know her', () => cluster.agent('agt_zoe').then(() => cluster.link('zoe@n.example')));
  const desk = await signIn({ login: 'zoe@n.example' }, '/desk');
  await button(desk, 'Start shift').click();
  await button(desk, 'Available').click();
  await expect(desk.getByRole('heading', { name: 'Waiting for the next contact' })).toBeVisible();
  await expect(desk.getByText(/phone|this browser/i)).toHaveCount(0);
  await cluster.openContact(HELIO, CHATS.id, 'Roaming');
  await desk
    .getByRole('button', { name: /^Accept/ })
    .first()
    .click();
  await cluster.slot('agt_zoe', 'TALKING');
});
