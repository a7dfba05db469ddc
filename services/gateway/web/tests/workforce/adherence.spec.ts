// A supervisor sees what an agent does now, and what happened before in the same exception.
import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { today, VERA } from '../support/scene';
import { addStaffGroup, GROUP, publishShifts } from './rosters';

test('an ongoing exception names the present state, and lists its parts', async ({ cluster, phones, signIn }) => {
  await addStaffGroup(cluster, '{ adherence: { tolerance: 0s } }');
  await publishShifts(cluster, today(), [`${VERA.id},${today()},00:00,23:59`]);
  const lastPart = async () => {
    const { agents } = await cluster.get('/v1/adherence', { staffGroupId: GROUP });
    return agents.find((it) => it.agentId === VERA.id)?.exceptions[0]?.parts.at(-1);
  };
  await expect.poll(lastPart).toMatchObject({ actual: 'ADHERENCE_STATE_OFF' });
  await phones.register(VERA);
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  await cluster.post('/v1/agents/{agent_id}:goNotReady', { agent_id: VERA.id, reason: 'lunch' });
  await expect.poll(lastPart).toMatchObject({ reason: 'lunch' });

  const page = await signIn('supervisor', '/schedule');
  const aside = page.getByRole('complementary', { name: 'Adherence and requests' });
  await expect(aside.getByText(/^Not ready \(lunch\); scheduled on queue\. Since/)).toBeVisible();
  // Which state is the longest depends on the machine's speed.
  await aside.getByText(/Longest: /).click();
  const history = /Signed out; scheduled on queue.*Not ready \(lunch\); scheduled on queue$/;
  await expect(aside.getByRole('list', { name: 'What happened' })).toHaveText(history);
  await expectAccessible(page);
  await aside.getByRole('button', { name: 'Excuse: Vera Schneider' }).click();
  await expect(page.getByRole('dialog').getByRole('list', { name: 'What happened' })).toHaveText(history);
});
