// A campaign from its list to its result: the manager uploads and starts it, and an agent previews and calls a lead.
import type { Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { HELIO, MARKUP, SUPPORT, VERA } from './support/scene';

const LIST = `Kunden\r\nName;Rückruf;Tarif\r\nJürgen Beck;3023125111;${MARKUP}\r\nJ. Beck;030 23125111;\r\nOhne;4,93E+11;Flex\r\n`;

const STATUS = '**/campaigns/cpg_helio/status';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });

test('a list is previewed and imported, its lead is called, and the portal says why not again @short', async ({
  cluster,
  signIn,
  phones,
}) => {
  const campaign = `{ id: cpg_helio, name: Renewals, queue: ${SUPPORT.id}, purpose: sales, mode: preview, caller_id: '${SUPPORT.number}', successes: [sold] }`;
  await cluster.apply(
    cluster.document
      .replace('  agents_may_call:', '  rule_sets: [{ id: rul_any }]\n  agents_may_call:')
      .replace('    wrap_up_codes:', `    campaigns: [${campaign}]\n    wrap_up_codes:`),
  );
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
