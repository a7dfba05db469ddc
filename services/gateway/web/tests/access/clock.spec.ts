// The browser's clock is wrong.
import { expect, test } from '../support/fixtures';
import { VERA } from '../support/scene';

test('a timer follows the cluster’s clock, whether the browser’s is fast or slow @short', async ({
  cluster,
  signIn,
}) => {
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const check = async (time: string) => {
    const page = await signIn('agent', '/desk', { prepare: (it) => it.clock.install({ time }) });
    // By its own clock, the fast browser would show years, and the slow one would stay at 0:00.
    await expect(page.locator('.presence .quiet')).toHaveText(/^(?!0:00)\d+:\d\d$/);
  };
  await check('2199-01-01');
  await check('2001-01-01');
});
