// An agent stands by for a campaign on the browser phone.
import { button, startWithList, withCampaign } from '../support/campaign';
import { expect, test } from '../support/fixtures';
import { VERA } from '../support/scene';
import { startShift } from './steps';

test('an idle open line is not watched as a call, and does not prevent signing out', async ({
  cluster,
  signIn,
  phones,
}) => {
  phones.carrier.autoAnswer = false;
  await cluster.apply(withCampaign(cluster).replace('mode: preview', 'mode: progressive'));
  await startWithList(signIn, 'Name,Phone\nEva Lorenz,+493023125111\nTom Nowak,+493023125112\n');
  await startShift(cluster);
  const page = await signIn('agent', '/desk');
  let watchCount = 0;
  page.on('request', (it) => (watchCount += Number(it.url().endsWith('call:watch'))));
  await button(page, 'Use this browser').click();
  await button(page.getByRole('region', { name: 'Browser phone' }), 'Hang up').waitFor();
  await page.locator('[popovertarget="account"]').click();
  await button(page, 'Sign out').click();
  await button(page, 'Sign out, stay on shift').click();
  await page.getByLabel('Login').waitFor();
  // Sooner than the media node gives a silent browser up.
  await expect
    .poll(() => cluster.agent(VERA.id), { timeout: 10_000 })
    .toMatchObject({ slots: [], sessionId: expect.stringMatching(/^ses_/) });
  expect(watchCount).toBe(0);
});
