import type { Locator, Page } from '@playwright/test';

import type { Cluster } from './cluster';
import { expect, type SignIn } from './fixtures';
import { HELIO, SUPPORT } from './scene';

export const button = (page: Page | Locator, name: string | RegExp) => page.getByRole('button', { name, exact: true });
export const supply = (page: Page) => page.getByRole('table', { name: 'Lists of the campaign' });

export function withCampaign(cluster: Cluster, ruleSets = '{ id: rul_any }'): string {
  const campaign = `{ id: cpg_helio, name: Renewals, queue: ${SUPPORT.id}, purpose: sales, mode: preview, caller_id: '${SUPPORT.number}', successes: [sold] }`;
  return cluster.document
    .replace('  agents_may_call:', `  rule_sets: [${ruleSets}]\n  agents_may_call:`)
    .replace('    wrap_up_codes:', `    campaigns: [${campaign}]\n    wrap_up_codes:`);
}

/** Imports a list and starts the campaign. Returns the manager's page *Lists*. */
export async function startWithList(signIn: SignIn, csv: string): Promise<Page> {
  const page = await signIn('manager', `/${HELIO}/campaigns`);
  await page.getByRole('link', { name: 'Renewals' }).click();
  await page.getByRole('link', { name: 'Lists' }).click();
  await page
    .getByLabel('Add a list')
    .setInputFiles({ name: 'leads.csv', mimeType: 'text/csv', buffer: Buffer.from(csv) });
  await button(page, 'Import').click();
  await expect(supply(page)).toContainText('Ready');
  await button(page, 'Start dialling').click();
  await expect(supply(page)).toContainText('Dialling');
  return page;
}
