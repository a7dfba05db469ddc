// A roster that is imported as a grid.
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { MIRA } from '../support/scene';
import { addStaffGroup, laterWeek, publishShifts } from './rosters';

test('a grid replaces its own cells, and a doubtful one changes nothing @short', async ({ cluster, signIn }) => {
  await addStaffGroup(cluster, '{}');
  const date = laterWeek();
  await publishShifts(cluster, date(0), [`${MIRA.id},${date(1)},10:00,14:00`]);
  const page = await signIn('supervisor', `/schedule?week=${date(0)}&view=edit`);
  const dialog = page.getByRole('dialog');
  const choose = (buffer: Buffer) =>
    dialog.locator('input[type=file]').setInputFiles({ name: 'week.csv', mimeType: 'text/csv', buffer });
  const grid = (cells: string) => Buffer.from(`Name;${date(0)};${date(1)}\r\nSchneider, Vera;${cells}\r\n`);
  const shift = (name: string, day: string) => page.getByRole('button', { name: new RegExp(`^${name} \\w+, ${day}`) });

  await page.getByRole('button', { name: 'Import', exact: true }).click();
  for (const [file, says] of [
    [Buffer.alloc(750_001), 'more than 750 kB'],
    [grid('9-5;off'), 'can be read in two ways'],
  ] as const) {
    await choose(file);
    await dialog.getByRole('button', { name: 'Import', exact: true }).click();
    await expect(dialog).toContainText(says);
  }
  await choose(grid('8-12 / 16-20;off'));
  await submit(page, 'Import');

  await expect(page.getByText('Imported 1 shift of 1 agent for 2 days.')).toBeVisible();
  await expect(shift('Vera', 'Mon')).toHaveText('08:00–12:00, 16:00–20:00');
  await expect(shift('Mira', 'Tue')).toHaveText('10:00–14:00');
});
