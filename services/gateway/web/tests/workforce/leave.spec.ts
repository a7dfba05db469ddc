// Leave goes by the day on which a shift starts.
import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { VERA } from '../support/scene';
import { addStaffGroup, laterWeek, publishShifts } from './rosters';

test('a night shift reaches into a day of leave', async ({ cluster, signIn }) => {
  cluster.document = cluster.document.replace('name: Vera Schneider', '$&\n    weekly_hours: 40h');
  await addStaffGroup(cluster, '{}');
  const date = laterWeek();
  await publishShifts(
    cluster,
    date(0),
    [2, 3].map((day) => `${VERA.id},${date(day)},22:00,06:00`),
  );
  await cluster.post('/v1/agents/{agent_id}/absences', { agent_id: VERA.id, firstDate: date(3), lastDate: date(3) });

  const page = await signIn('supervisor', `/schedule?week=${date(0)}&day=3`);
  const cells = page.getByRole('row', { name: /^Vera/ }).getByRole('cell');
  await expect(cells.first()).toHaveText('Wed 22:00–06:00 On leave this day');
  await expectAccessible(page);
  await page.getByRole('link', { name: 'Edit shifts' }).click();
  await expect(cells).toHaveText(['+', '+', '22:00–06:00', 'Leave', '+', '+', '+', '8 of 40 h 8 h leave']);
});
