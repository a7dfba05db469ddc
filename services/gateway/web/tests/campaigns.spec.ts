// A campaign from its list to its result: the manager uploads and starts it, and an agent previews and calls a lead.
import { fromAbsolute, toTimeZone } from '@internationalized/date';

import { expectAccessible } from './support/axe';
import { button, startWithList, supply, withCampaign } from './support/campaign';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { HELIO, MARKUP, REFUNDS, SUPPORT, VERA, ZONE } from './support/scene';
import { until } from './support/until';

const LIST = `Kunden\r\nName;Rückruf;Tarif\r\nJürgen Beck;3023125111;${MARKUP}\r\nJ. Beck;030 23125111;\r\nOhne;4,93E+11;Flex\r\n`;

const STATUS = '**/campaigns/cpg_helio/status';

test('a list is previewed and imported, its lead is called, and the portal says why not again @short', async ({
  cluster,
  signIn,
  phones,
}) => {
  await cluster.apply(withCampaign(cluster));
  const page = await signIn('manager', `/${HELIO}/campaigns`);
  await page.getByRole('link', { name: 'Renewals' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('The campaign is paused');
  await page.getByRole('link', { name: 'Lists' }).click();
  await page
    .getByLabel('Add a list')
    .setInputFiles({ name: 'kunden.csv', mimeType: 'text/csv', buffer: Buffer.from(LIST, 'latin1') });
  await expect(page.getByText('line 2 is not UTF-8')).toBeVisible();
  await page.getByLabel('Code page').selectOption('windows-1252');
  await expect(page.getByRole('row', { name: /Jürgen Beck/ })).toContainText('lacked its leading zero');
  await expect(page.getByText('New leads: 1. Merged rows: 1. Refused rows: 1.')).toBeVisible();
  await expect(page.getByRole('table', { name: 'Remarks' })).toContainText('values replace the lead’s earlier ones');
  await expectAccessible(page);
  await button(page, 'Import').click();
  await page
    .getByRole('table', { name: 'Imports and results' })
    .getByRole('row', { name: /kunden\.csv/ })
    .getByRole('link')
    .nth(2)
    .click();
  await expect(page.getByRole('row', { name: /Ohne/ })).toContainText('A spreadsheet has rounded the number');
  await page.getByRole('link', { name: 'Renewals' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('The campaign is paused');
  await button(page, 'Start dialling').click();
  await expect(button(page, 'Pause dialling')).toBeVisible();
  await cluster.post('/v1/companies/{company_id}/campaigns/{campaign_id}/switch', {
    company_id: HELIO,
    campaign_id: 'cpg_helio',
    running: false,
  });

  // The paused campaign's status, as a recovery leaves it.
  await page.route(STATUS, async (route) => {
    const json = await (await route.fetch()).json();
    const { status } = json.campaign;
    if (!status.running)
      Object.assign(status, { constraint: 'alarm', detail: 'recovery', lostSinceMs: status.countedAtMs });
    await route.fulfill({ json });
  });
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Paused after a recovery');
  await button(page, 'Start dialling: Renewals').click();
  const steps = page.getByRole('dialog').getByRole('checkbox');
  await expect(steps.and(page.locator(':invalid'))).toHaveCount(3);
  await expectAccessible(page);
  for (const step of await steps.all()) await step.check();
  await submit(page, 'Start dialling');
  await expect(button(page, 'Pause dialling')).toBeVisible();
  await page.unrouteAll({ behavior: 'wait' });

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await button(desk, 'Next lead: Renewals').click();
  await expect(desk.getByText(MARKUP)).toBeVisible();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await button(desk, 'Do not call').click();
  await submit(desk, 'Do not call');
  await phones.carrier.hangUp();
  await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, wrapUpCode: 'sold' });

  await expect(page.getByRole('heading', { name: 'From 3 rows to 1 result' })).toBeVisible();
  await page.getByLabel('Number with +').fill('+49 30 23125111');
  await button(page, 'Find').click();
  await expect(page.getByText(/^On the do-not-call list since/)).toBeVisible();
  await expect(page.getByRole('heading', { name: /^Not called any more/ })).toBeVisible();
  await expectAccessible(page);
  await page.getByRole('link', { name: 'Compliance' }).click();
  await expect(page.getByRole('row', { name: /^Berlin/ })).toContainText('The number’s prefix');

  const number = '+493023125199';
  await cluster.post('/v1/companies/{company_id}/do-not-call', { company_id: HELIO, numbers: [number] });
  const officer = await signIn('administrator', `/setup/privacy?client=${HELIO}`);
  await officer.getByLabel('Phone number, e-mail address or contact ID').fill(number);
  await button(officer, 'Find').click();
  await expect(officer.getByText('This number is on the do-not-call list')).toBeVisible();
  await expect(button(officer, 'Export as JSON')).toBeVisible();
});

test('a number on the do-not-call list is called only at the customer’s request, and each check is shown', async ({
  cluster,
  signIn,
  phones,
}) => {
  const [number, other] = ['+493023125198', '+493023125199'];
  await cluster.apply(
    withCampaign(cluster).replace(' skills: [skl_portal-h1]', ' skills: [skl_portal-h1, skl_portal-h2]'),
  );
  const page = await signIn('manager', `/${HELIO}/campaigns`);
  await expect(page.getByRole('link', { name: 'Renewals' })).toBeVisible();
  await cluster.post('/v1/companies/{company_id}/do-not-call', { company_id: HELIO, numbers: [number, other] });
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  const dialog = desk.getByRole('dialog');
  const requested = dialog.getByLabel('The customer asked for this call');
  const overrideRefusal = async (action: string) => {
    await expect(button(dialog, action)).toBeVisible();
    await expect(requested).toBeHidden();
    await button(dialog, action).click();
    await expect(dialog.getByRole('alert')).toHaveText('This number is on a do-not-call list.');
    await requested.dispatchEvent('click', { detail: 2 });
    await expect(requested).not.toBeChecked();
    await requested.check();
  };

  await button(desk, 'New call').click();
  await dialog.getByLabel('Number').fill(other);
  await dialog.getByLabel('For the queue').selectOption(REFUNDS.id);
  await desk.route(/:call$/, (route) => route.fulfill({ status: 503, json: { reason: 'GATE_UNAVAILABLE' } }), {
    times: 1,
  });
  await button(dialog, 'New call').click();
  await expect(dialog.getByRole('alert')).toContainText('cannot be checked now');
  await overrideRefusal('New call');
  await dialog.getByLabel('For the queue').selectOption(SUPPORT.id);
  await overrideRefusal('New call');
  await dialog.getByLabel('Number').fill(number);
  await overrideRefusal('New call');
  await expectAccessible(desk);
  await submit(desk, 'New call');
  await phones.carrier.connected();

  await button(desk, 'Schedule a callback').click();
  await dialog.getByLabel('Number').fill(other);
  await overrideRefusal('Schedule a callback');
  await submit(desk, 'Schedule a callback');
  await button(desk, 'Schedule a callback').click();
  await expect(dialog.getByLabel('Number')).toBeVisible();
  await expect(requested).toBeHidden();

  await page.getByLabel('Number with +').fill(number);
  await button(page, 'Find').click();
  await expect(page.getByText('No list has this person')).toBeVisible();
  const checks = page.getByRole('region', { name: 'Manual calls and callbacks' }).getByRole('listitem');
  await expect(checks).toContainText([
    /Before dialling.*Allowed at the customer’s request/,
    /When requested.*Allowed at the customer’s request/,
    /When requested.*Refused: Do-not-call list/,
  ]);
  await expect(checks.first().getByRole('link')).toHaveAttribute('href', new RegExp(`^/${HELIO}/calls/ctc_`));
  await expect(checks.last().getByRole('link')).toHaveCount(0);
  await expectAccessible(page);
});

test('Call later shows the lead’s time, and refuses one outside the calling hours', async ({
  cluster,
  signIn,
  phones,
}) => {
  // The calling hours apply from next week, so the lead may be called whenever the test runs.
  const now = fromAbsolute(Date.now(), 'Asia/Tokyo');
  const from = now.add({ weeks: 1 }).toString().slice(0, 10);
  await cluster.apply(
    withCampaign(cluster, `{ id: rul_any }, { id: rul_days, from: ${from}, hours: ['daily 09:00-18:00'] }`),
  );
  await startWithList(signIn, 'Name,Phone,Time zone\nAiko Mori,+493023125111,Asia/Tokyo\n');

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await button(desk, 'Next lead: Renewals').click();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await button(desk, 'Call later').click();
  const dialog = desk.getByRole('dialog');
  const field = dialog.getByRole('group', { name: `When (${ZONE === 'Europe/Berlin' ? 'Berlin' : 'New York'} time)` });
  const enterLeadHour = async (hour: number) => {
    const due = toTimeZone(now.add({ months: 2 }).set({ day: 15, hour, minute: 30 }), ZONE);
    for (const part of ['day', 'month', 'year', 'hour', 'minute'] as const)
      await field.locator(`[data-type=${part}]`).pressSequentially(String(due[part]));
    await expect(dialog.getByRole('status')).toHaveText(new RegExp(`^For the lead: .* 15 .*${hour}:30 \\(Tokyo`));
  };
  await enterLeadHour(23);
  await button(dialog, 'Call later').click();
  await expect(dialog.getByRole('alert')).toContainText('outside the calling hours');
  await expect(dialog.getByRole('checkbox')).toHaveAccessibleName('I will call myself');
  await expectAccessible(desk);
  await enterLeadHour(12);
  await submit(desk, 'Call later');
  await expect(desk.getByText('The callback is scheduled.')).toBeVisible();
});

test('a list is paused, filtered and sorted, and its closed lead is recycled and closed again', async ({
  cluster,
  signIn,
  phones,
}) => {
  await cluster.apply(withCampaign(cluster).replace('successes:', 'closes_on: [solved], successes:'));
  const page = await startWithList(
    signIn,
    'Name,Phone,Tariff\nEva Lorenz,+493023125111,Max\nRui Matos,+493023125112,Plus\nJana Roth,+493023125113,Start\n',
  );
  const headline = page.getByRole('heading', { level: 1 });
  await expect(headline).toHaveText('3 leads are due');
  await expect(page.getByRole('table', { name: 'Time zones: 1 of 1 is open' })).toContainText('Berlin');
  await page.getByLabel('Priority: leads.csv').selectOption('2');
  await button(page, 'Pause: leads.csv').click();
  await expect(headline).toHaveText('No lead is due');
  await button(page, 'Resume: leads.csv').click();

  const panel = page.getByRole('complementary');
  await page.getByRole('link', { name: 'Filter: leads.csv' }).click();
  await button(panel, 'Add a condition').click();
  await panel.getByLabel('Values').fill('Plus\nMax');
  await panel.getByLabel('Comparison').selectOption('is at least');
  await button(panel, 'Apply').click();
  await expect(panel.getByRole('alert')).not.toBeEmpty();
  await panel.getByLabel('Comparison').selectOption('is');
  await panel.getByLabel('Order of untried leads').selectOption('Tariff');
  await panel.getByLabel('Descending').check();
  await expectAccessible(page);
  await button(panel, 'Apply').click();
  await expect(supply(page)).toContainText(/Tariff is Plus or Max, by Tariff, descending · holds back 1.*Dialling/);

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await button(desk, 'Next lead: Renewals').click();
  await expect(desk.getByRole('heading', { name: 'Rui Matos' })).toBeVisible();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await cluster.slot(VERA.id, 'TALKING');
  await phones.carrier.hangUp();
  await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, wrapUpCode: 'solved' });
  await until('the lead is closed', async () => {
    const path = { company_id: HELIO, campaign_id: 'cpg_helio' };
    const { lists } = await cluster.get('/v1/companies/{company_id}/campaigns/{campaign_id}/supply', path);
    return lists[0]?.openCount === '2';
  });

  await page.getByRole('link', { name: 'Recycle: leads.csv' }).click();
  await panel.getByLabel('Problem solved').check();
  await expect(panel).toContainText('Tried in the last 7 days−1');
  await expect(button(panel, 'Recycle')).toBeDisabled();
  await panel.getByLabel('Not tried for').selectOption('0');
  await button(panel, 'Recycle 1 lead').click();
  await expect(panel.getByRole('status')).toHaveText('1 lead was recycled.');
  await expectAccessible(page, { colorScheme: 'dark' });
  const [undo] = await Promise.all([page.waitForRequest('**/undo'), button(panel, 'Undo this recycling').click()]);
  expect(Number(undo.postDataJSON().sinceMs)).toBeGreaterThan(0);
  await expect(panel.getByRole('status')).toHaveText('1 lead was closed again.');

  // The list gets a second part, which fails.
  await page.route('**/recycle', async (route) => {
    if (route.request().postDataJSON().pageToken) return route.abort();
    return route.fulfill({ json: { ...(await (await route.fetch()).json()), rowCount: '2', nextPageToken: 'next' } });
  });
  await button(panel, 'Recycle 1 lead').click();
  await expect(panel.getByRole('status')).toContainText('broke off after 2 of 3 rows. At least 1 lead was recycled');
  await page.reload();
  await button(panel, 'Undo all recycling: 1 lead').click();
  await expect(panel.getByRole('status')).toHaveText('1 lead was closed again.');

  const viewer = await signIn('reader', page.url());
  await expect(supply(viewer).getByRole('cell')).toHaveText(['2', /^leads/, 'Dialling', '3', '1']);
  await expect(viewer.getByRole('main').locator('button, select, input')).toHaveCount(0);
  await expect(viewer.getByRole('complementary').or(viewer.getByRole('link', { name: 'Callbacks' }))).toHaveCount(0);
});

test('a lead’s return call is recognised, and the agent makes the agreed callback', async ({
  cluster,
  signIn,
  phones,
}) => {
  await cluster.apply(withCampaign(cluster).replace('Ask for the', 'Greet {{lead.name}}. Ask for the'));
  const page = await startWithList(signIn, 'Name,Phone\nEva Lorenz,+493023125111\nRui Matos,+493023125111\n');
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  const caller = await phones.dial(SUPPORT.number, '+493023125111');
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  const lead = desk.getByRole('region', { name: 'Lead', exact: true });
  await expect(lead).toContainText('Recognised by the number');
  await expect(button(lead, 'Answering machine')).toBeHidden();
  const other = button(lead, /^Renewals · /);
  const name = (await other.innerText()).replace('Renewals · ', '');
  await other.click();
  await expect(desk.getByText(`Greet ${name}.`)).toBeVisible();
  await button(lead, 'Call later').click();
  await desk.getByLabel('I will call myself').check();
  await submit(desk, 'Call later');
  await expectAccessible(desk);
  // The dialog takes whole minutes. A time that a pause has put in the past is refused, and sent anew.
  await until('the callback is brought forward', () =>
    cluster.post('/v1/agents/{agent_id}/contacts/{contact_id}/lead/mark', {
      agent_id: VERA.id,
      contact_id: contactId,
      mark: 'ATTEMPT_MARK_CALL_LATER',
      dueAtMs: String(Date.now() + 2000),
      personal: true,
    }),
  );
  await caller.hangUp();
  await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, wrapUpCode: 'solved' });

  await page.getByRole('link', { name: 'All 1' }).click();
  await expect(page.getByRole('table', { name: 'Callbacks', exact: true })).toContainText(
    new RegExp(`${name}.*Berlin`),
  );
  await expectAccessible(page);
  await expect(desk.getByText('Your callback is due')).toBeVisible();
  // The dialler settles the call in the background.
  await expect(async () => {
    const [taken] = await Promise.all([
      desk.waitForResponse('**/previews'),
      button(desk, `Open lead: ${name}`).click(),
    ]);
    expect(await taken.json()).toHaveProperty('lead.name', name);
  }).toPass({ timeout: 60_000 });
  await expectAccessible(desk);
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await expect(button(lead, 'Answering machine')).toBeVisible();
});

test('a lead is corrected in a manual call, and a stranger can only opt out', async ({ cluster, signIn, phones }) => {
  await cluster.apply(withCampaign(cluster));
  await startWithList(signIn, 'Name,Phone\nEva Lorenz,+493023125111\n');
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await button(desk, 'New call').click();
  await submit(desk, 'New call', { Number: '+493023125111' });
  await phones.carrier.connected();
  await cluster.slot(VERA.id, 'TALKING');
  const lead = desk.getByRole('region', { name: 'Lead', exact: true });
  await expect(button(lead, 'Answering machine')).toBeVisible();
  await button(lead, 'Wrong person').click();
  await submit(desk, 'Wrong person');
  await expect(lead).toContainText(/Wrong number[+\d\s]+111/);
  await button(lead, 'Another number').click();
  const dialog = desk.getByRole('dialog');
  await dialog.getByRole('textbox').fill('12');
  await button(dialog, 'Another number').click();
  await expect(dialog.getByRole('alert')).not.toBeEmpty();
  await submit(desk, 'Another number', { Number: '030 23125112' });
  await expect(lead).toContainText(/Number\+49[\d\s]+112/);
  await expectAccessible(desk);
  await phones.carrier.hangUp();
  await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, wrapUpCode: 'solved' });
  await expect(lead).toBeHidden();

  await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await button(desk, 'Do not call').click();
  await submit(desk, 'Do not call');
  await expect(desk.getByText('The number is on the do-not-call list.')).toBeVisible();
  await expect(lead).toBeHidden();
});

test('Call is enabled again after a preview call that fails before it reaches the desk', async ({
  cluster,
  signIn,
  phones,
}) => {
  await cluster.apply(withCampaign(cluster));
  await startWithList(signIn, 'Name,Phone\nEva Lorenz,+493023125111\n');
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  // Whether the desk sees a real call before its failure depends on timing.
  const attempt = { contactId: 'ctc_att-1', outcome: 'ATTEMPT_OUTCOME_UNSPECIFIED' };
  await desk.route('**/previews/*/dial', (route) => route.fulfill({ json: attempt }), { times: 1 });
  await desk.route('**/ctc_att-1/lead', (route) => route.fulfill({ json: { attempts: [attempt] } }));
  await button(desk, 'Next lead: Renewals').click();
  await button(desk, 'Call').click();
  await expect(desk.getByText('The call begins as soon as')).toBeVisible();
  await expect(button(desk, 'Call')).toBeDisabled();
  attempt.outcome = 'ATTEMPT_OUTCOME_NOT_PLACED';
  await expect(desk.getByText('The call has ended: not placed.')).toBeVisible();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
});
