// What the demo promises its visitor.
import { expect, test } from './support/fixtures';

test('the demo has sixty agents, calls in progress, and callers that went through the IVR', async ({ cluster }) => {
  const { agents } = await cluster.get('/v1/agents');
  expect(agents).toHaveLength(60);
  const talking = async () =>
    (await cluster.get('/v1/agents')).agents.flatMap((it) => it.slots.map((slot) => slot.companyId));
  await expect.poll(talking).toEqual(expect.arrayContaining(['cmp_aurora', 'cmp_borealis', 'cmp_cygnus']));
  // Only the digit 2 leads a caller to this queue first.
  const firstQueues = async () => {
    const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', { company_id: 'cmp_aurora' });
    return contacts.filter((it) => it.sipCallId).map((it) => it.queueSegments[0]?.queueId);
  };
  await expect.poll(firstQueues).toContain('que_aurora-changes');
});

test('the visitor’s agent gets a call in the browser phone once it is available', async ({ cluster, signIn }) => {
  const page = await signIn('agent');
  await page.getByRole('button', { name: 'Start shift' }).click();
  await page.getByRole('button', { name: /^Use this browser/ }).click();
  await page.getByRole('button', { name: 'Available' }).click();
  const work = page.getByRole('region', { name: 'Aurora Travel GmbH' });
  await work.getByRole('button', { name: 'Answer' }).click();
  await expect(work).toContainText(/(Good|Poor) connection/);
  await work.getByRole('button', { name: 'Hang up' }).click();
  await cluster.slot('agt_anna', 'WRAP_UP');
  await page.getByRole('button', { name: 'Finish wrap-up' }).waitFor();
  await page.getByRole('button', { name: 'End shift' }).click();
  await expect(page.getByRole('heading', { name: 'Your shift has not started' })).toBeVisible();
});

test('a simulated agent answers the chat on the sample page', async ({ cluster, signIn }) => {
  const page = await signIn(null, cluster.site);
  await page.getByRole('button', { name: 'Chat', exact: true }).click();
  const chat = page.frameLocator('iframe');
  await chat.getByRole('textbox', { name: 'Message' }).fill('Hello');
  await chat.getByRole('button', { name: 'Send' }).click();
  await expect(chat.getByRole('log')).toContainText('What is your booking number?');
});
