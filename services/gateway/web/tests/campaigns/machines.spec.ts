// Answering machines: the agent's hint and message, and the campaign's figures.
import { expectAccessible } from '../support/axe';
import { button, startWithList, withCampaign } from '../support/campaign';
import { expect, test } from '../support/fixtures';
import { HELIO, VERA } from '../support/scene';
import { wav } from '../support/wav';

const LIST = 'Name,Phone\nEva Lorenz,+493023125111\n';
const CAMPAIGN = `/${HELIO}/campaigns/cpg_helio`;
const SCRIPT = `    scripts:
      - { id: scr_order, title: Order, pages: [{ name: order, fields: [{ name: city, label: City }] }] }
`;

test('one key leaves the message, keeps what was typed, and frees the agent', async ({ cluster, signIn, phones }) => {
  await cluster.apply(withCampaign(cluster).replace('Renewals', 'Draft').replace('    scripts:\n', SCRIPT));
  const setup = await signIn('administrator', `/setup/campaigns?client=${HELIO}`);
  // The new name shows when the dialler has this revision.
  await setup.getByLabel('Name', { exact: true }).fill('Renewals');
  await setup.getByLabel('Upload').nth(1).setInputFiles({ name: 'Offer.wav', mimeType: 'audio/wav', buffer: wav() });
  await expect(setup.getByLabel('Message for answering machines')).toHaveValue('Offer');
  await setup.keyboard.press('Control+Enter');
  await button(setup, /^Apply \d+ change/).click();
  await expect(setup.getByText(/^Revision \d+ is applied/)).toBeVisible();
  const page = await startWithList(signIn, LIST);

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk', { prepare: (it) => it.clock.install() });
  await button(desk, 'Next lead: Renewals').click();
  await button(desk, 'Call').click();
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await expect(button(desk, 'Leave message')).toBeVisible();
  await expect(desk.getByLabel('City')).toBeEnabled();
  // With the timers stopped, only the key can save what is typed.
  const now = Date.now();
  await desk.clock.setFixedTime(now);
  await desk.clock.pauseAt(now);
  await desk.getByRole('textbox', { name: 'Note', exact: true }).fill('Away until Monday');
  await desk.getByLabel('City').fill('Lisbon');
  await Promise.all([desk.waitForResponse(/:leaveMessage$/), desk.keyboard.press('Alt+P')]);
  await desk.clock.resume();
  await expect(button(desk, 'Next lead: Renewals')).toBeVisible();
  await expect(desk.getByRole('alert').filter({ hasText: /./ })).toHaveCount(0);

  await page.goto(CAMPAIGN);
  await expect(page.getByText('Messages left whole: 1. Missed or cut short: 0.')).toBeVisible();
  await expect(page.getByRole('row', { name: 'Silent line 1 0 1' })).toBeVisible();
  await expect(page.getByText('Agents agreed')).toBeHidden();
  await page.getByRole('link', { name: 'Compliance' }).click();
  await expect(page.getByRole('table', { name: 'Answering machines', exact: true })).toContainText('Silent line');
  const path = { company_id: HELIO, contact_id: contactId };
  await expect
    .poll(() => cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', path))
    .toMatchObject({
      facts: expect.arrayContaining([expect.objectContaining({ name: 'MachineMessageLeft' })]),
      notes: [{ text: 'Away until Monday' }],
      contact: { scriptAnswers: [{ answers: [{ value: 'Lisbon' }] }] },
    });
  await page.goto(`/${HELIO}/calls/${contactId}`);
  await expect(page.getByText('The line was silent after the answer')).toBeVisible();
  await expect(page.getByText('The answering machine got the whole message')).toBeVisible();
});

// A pause would turn a real greeting into a silent line, so the verdicts are mocked.
test('the hint moves no button, and the campaign shows how often agents agreed', async ({
  cluster,
  signIn,
  phones,
}) => {
  await cluster.apply(withCampaign(cluster));
  const page = await startWithList(signIn, LIST);
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  let call: object | undefined;
  await desk.route(/call:watch/, (route) => route.fulfill({ body: `data: ${JSON.stringify({ call })}\n\n` }));
  await button(desk, 'Next lead: Renewals').click();
  await button(desk, 'Call').click();
  await cluster.slot(VERA.id, 'TALKING');
  const real = await cluster.get('/v1/agents/{agent_id}/call', { agent_id: VERA.id });
  call = { ...real.call, answeredBy: 'ANSWERED_BY_PERSON' };
  const hint = desk.getByRole('status').getByText('Sounds like an answering machine');
  await expect(button(desk, 'Keypad')).toBeEnabled();
  const lead = desk.getByRole('region', { name: 'Lead', exact: true });
  await expect(lead).toContainText('Eva Lorenz');
  await expect(hint.or(button(desk, 'Leave message'))).toHaveCount(0);
  await desk.evaluate(() => document.fonts.ready);
  const height = () => lead.evaluate((it) => it.clientHeight);
  const before = await height();
  call = { ...call, answeredBy: 'ANSWERED_BY_MACHINE' };
  await expect(hint).toBeVisible();
  expect(await height()).toBe(before);
  await expectAccessible(desk);

  const verdict = { answeredBy: 'machine', callCount: '9', personCount: '1', machineCount: '7' };
  const machines = {
    verdicts: [verdict],
    hintCount: '8',
    agreedCount: '7',
    messageLeftCount: '0',
    messageMissedCount: '0',
  };
  await page.route('**/cpg_helio/day', (route) => route.fulfill({ json: { outcomes: [], intervals: [], machines } }));
  await page.goto(CAMPAIGN);
  await expect(page.getByText('Agents agreed with 7 of 8 hints (87.5%).')).toBeVisible();
  await expectAccessible(page);
  Object.assign(verdict, { personCount: '0', machineCount: '0' });
  await page.reload();
  const table = page.getByRole('table', { name: 'Answering machines today' });
  await expect(table.getByRole('columnheader')).toHaveText(['Detection said', 'Calls']);
});
