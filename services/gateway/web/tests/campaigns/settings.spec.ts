import { expectAccessible } from '../support/axe';
import { button, withCampaign } from '../support/campaign';
import { expect, test } from '../support/fixtures';
import { HELIO, REFUNDS, SUPPORT } from '../support/scene';

const SETTINGS = '/v1/companies/{company_id}/campaigns/{campaign_id}/settings';
const PATH = { company_id: HELIO, campaign_id: 'cpg_helio' };
const PAGE = `/${HELIO}/campaigns/cpg_helio/settings`;

test('a supervisor’s settings survive a problem and a concurrent change @short', async ({ cluster, signIn }) => {
  await cluster.apply(withCampaign(cluster));
  const page = await signIn('supervisor', PAGE);
  await expect(page.getByRole('definition').filter({ hasText: 'Technical support' })).toBeVisible();
  await expect(page.getByRole('link', { name: 'Change in Set-up' })).toBeHidden();
  const busy = page.getByLabel('Retry after busy');
  await busy.fill('soon');
  await button(page, 'Add a caller ID').click();
  await page.getByLabel('Number', { exact: true }).selectOption(REFUNDS.number);
  await page.getByLabel('For numbers that begin with').fill('+4989, +49811');
  await button(page, 'Save').click();
  await expect(busy).toHaveAttribute('aria-invalid', 'true');
  await expectAccessible(page);

  await busy.fill('20m');
  await cluster.post(SETTINGS, { ...PATH, json: JSON.stringify({ lines: 7, retry: { busy: '45m' } }) });
  await button(page, 'Save').click();
  await expect(page.getByText('The settings were changed meanwhile')).toBeVisible();
  await expect(page.getByRole('definition').filter({ hasText: '45 min' })).toBeVisible();
  await expect(busy).toHaveValue('20m');
  await button(page, 'Save').click();
  await expect(page.getByText(/^Saved\./)).toBeVisible();
  expect(JSON.parse((await cluster.get(SETTINGS, PATH)).json)).toMatchObject({
    lines: 7,
    retry: { busy: '20m' },
    caller_id_pool: [{ number: REFUNDS.number, prefixes: ['+4989', '+49811'] }],
  });
});

test('Set-up shows one campaign at a time', async ({ cluster, signIn }) => {
  const other = `{ id: cpg_first, name: Survey, queue: ${SUPPORT.id}, purpose: survey, caller_id: '${SUPPORT.number}' }`;
  await cluster.apply(withCampaign(cluster).replace('campaigns: [', `campaigns: [${other}, `));
  const page = await signIn('administrator', PAGE);
  await page.getByRole('link', { name: 'Change in Set-up' }).click();
  await expect(button(page, 'Renewals')).toHaveAttribute('aria-pressed', 'true');
  const name = page.getByLabel('Name', { exact: true });
  await button(page, 'Add a campaign').click();
  await expect(name).toHaveValue('');
  await name.fill('Fibre');
  await page.getByText('More settings').click();
  await page.getByLabel('ID', { exact: true }).fill('cpg_fibre');
  await expect(name).toHaveValue('Fibre');
  await page.getByLabel('Retry after busy').fill('soon');
  await button(page, 'Renewals').click();
  await expect(name).toHaveValue('Renewals');
  await button(page, /^Fibre \w/).click();
  await expect(page.getByLabel('Retry after busy')).toHaveAttribute('aria-invalid', 'true');
  await expectAccessible(page);
  await button(page, 'Remove this campaign').click();
  await expect(name).toHaveValue('Survey');
  await expect(button(page, /^Fibre/)).toBeHidden();
});
