// A campaign from its list to its result: the manager uploads and starts it, and an agent previews and calls a lead.
import { fromAbsolute, toTimeZone } from '@internationalized/date';
import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { HELIO, MARKUP, REFUNDS, SUPPORT, VERA, ZONE } from './support/scene';

const LIST = `Kunden\r\nName;Rückruf;Tarif\r\nJürgen Beck;3023125111;${MARKUP}\r\nJ. Beck;030 23125111;\r\nOhne;4,93E+11;Flex\r\n`;

const STATUS = '**/campaigns/cpg_helio/status';

const button = (page: Page | Locator, name: string | RegExp) => page.getByRole('button', { name, exact: true });

function withCampaign(cluster: Cluster, ruleSets = '{ id: rul_any }'): string {
  const campaign = `{ id: cpg_helio, name: Renewals, queue: ${SUPPORT.id}, purpose: sales, mode: preview, caller_id: '${SUPPORT.number}', successes: [sold] }`;
  return cluster.document
    .replace('  agents_may_call:', `  rule_sets: [${ruleSets}]\n  agents_may_call:`)
    .replace('    wrap_up_codes:', `    campaigns: [${campaign}]\n    wrap_up_codes:`);
}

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
    .getByRole('row', { name: /kunden\.csv/ })
    .getByRole('link')
    .nth(2)
    .click();
  await expect(page.getByRole('row', { name: /Ohne/ })).toContainText('A spreadsheet has rounded the number');
  await page.getByRole('link', { name: 'Renewals' }).click();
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
  await expect(page.getByRole('row', { name: /^Europe\/Berlin/ })).toContainText('The number’s prefix');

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
  const page = await signIn('manager', `/${HELIO}/campaigns`);
  await page.getByRole('link', { name: 'Renewals' }).click();
  await button(page, 'Start dialling').click();
  await expect(button(page, 'Pause dialling')).toBeVisible();
  await page.getByRole('link', { name: 'Lists' }).click();
  const buffer = Buffer.from('Name,Phone,Time zone\nAiko Mori,+493023125111,Asia/Tokyo\n');
  await page.getByLabel('Add a list').setInputFiles({ name: 'leads.csv', mimeType: 'text/csv', buffer });
  await button(page, 'Import').click();

  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  // The import ends in the background.
  await expect(async () => {
    const [taken] = await Promise.all([
      desk.waitForResponse((it) => it.request().method() === 'POST' && it.url().endsWith('/previews')),
      button(desk, 'Next lead: Renewals').click(),
    ]);
    expect(await taken.json()).toHaveProperty('lead.name', 'Aiko Mori');
  }).toPass();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await button(desk, 'Call later').click();
  const dialog = desk.getByRole('dialog');
  const field = dialog.getByRole('group', { name: `When (${ZONE} time)` });
  const enterLeadHour = async (hour: number) => {
    const due = toTimeZone(now.add({ months: 2 }).set({ day: 15, hour, minute: 30 }), ZONE);
    for (const part of ['day', 'month', 'year', 'hour', 'minute'] as const)
      await field.locator(`[data-type=${part}]`).pressSequentially(String(due[part]));
    await expect(dialog.getByRole('status')).toHaveText(new RegExp(`^For the lead: .* 15 .*${hour}:30 \\(Asia/Tokyo`));
  };
  await enterLeadHour(23);
  await button(dialog, 'Call later').click();
  await expect(dialog.getByRole('alert')).toContainText('outside the calling hours');
  await expect(dialog.getByRole('checkbox')).toHaveCount(0);
  await expectAccessible(desk);
  await enterLeadHour(12);
  await submit(desk, 'Call later');
  await expect(desk.getByText('The callback is scheduled.')).toBeVisible();
});
