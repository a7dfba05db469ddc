/** The rows of the supervisor, the evaluator and the administrator. */

import { expect, type Page } from '@playwright/test';

import { submit } from '../support/dialog';
import { clientFilterOf, openPage, railOf } from '../support/navigation';
import { button, openGroup } from './steps';
import type { RowTests } from './table';

const SAMPLE_TEXT = 'Sample text, not speech recognition';

async function openForAurora(page: Page, group: string, name: string): Promise<void> {
  await page.locator('h1').waitFor();
  await clientFilterOf(page).selectOption('cmp_aurora');
  await railOf(page).locator('[href*="cmp_aurora"]').first().waitFor();
  await openPage(page, group, name);
}

export const STAFF_ROWS: RowTests = {
  'listening in': async (page) => {
    const talking = page.getByRole('table', { name: 'Agents' }).getByRole('row', { name: /On a call/ });
    const listening = page.getByRole('banner').getByText('You are listening');
    // The chosen call may end first.
    await expect(async () => {
      if (await listening.isVisible()) return;
      await talking.last().getByRole('link').click({ timeout: 10_000 });
      await button(page, 'Listen').click({ timeout: 10_000 });
      await listening.waitFor({ timeout: 15_000 });
    }).toPass({ timeout: 120_000 });
    await expect(async () => {
      if (await listening.isVisible()) await button(page.getByRole('banner'), 'Stop').click({ timeout: 5000 });
      await expect(listening).toBeHidden({ timeout: 5000 });
    }).toPass({ timeout: 60_000 });
  },

  'watching a predictive campaign': async (page) => {
    await openGroup(page, 'Campaigns');
    await page.getByRole('link', { name: 'Winter renewals' }).click();
    await expect(page.getByText('Winter renewals · predictive')).toBeVisible();
    await expect(button(page, 'Pause dialling')).toBeVisible();
    await expect(page.getByRole('row', { name: /^Dialled [1-9]/ })).toBeVisible();
  },

  'covering a shortfall': async (page) => {
    await openGroup(page, 'Planning');
    await page.getByRole('heading', { name: 'Shifts today' }).waitFor();
    if (new Date().toLocaleDateString('en', { weekday: 'long', timeZone: 'Europe/Berlin' }) === 'Sunday') {
      await button(page, 'Next week').click();
      await page.getByRole('heading', { name: /^Shifts on/ }).waitFor();
    }
    await expect(page.locator('h1')).toContainText(/^(No agent|\d+ agents? short) for /);
    await button(page, /^Offer \d+ extra shift/).click();
    await expect(
      page
        .getByRole('listitem')
        .filter({ hasText: /^Extra shift/ })
        .first(),
    ).toContainText('Waits for');
  },

  'excusing an agent': async (page) => {
    await openGroup(page, 'Planning');
    const excuse = button(page.getByRole('complementary'), /^Excuse: Elif/);
    await excuse.click({ timeout: 120_000 });
    await submit(page, 'Excuse');
    await expect(excuse).toBeHidden();
  },

  'drafting next week with the solver': async (page) => {
    await openGroup(page, 'Planning');
    await button(page, 'Next week').click();
    await page.getByRole('link', { name: 'Edit shifts' }).click();
    const grid = page
      .getByRole('main')
      .getByRole('table')
      .filter({ has: button(page, /^Anna Berg, Mon/) });
    const published = await grid.textContent();
    await button(page, 'Draft with the solver').click();
    await submit(page, 'Draft with the solver');
    await button(page, 'Discard draft').waitFor({ timeout: 180_000 });
    await expect(grid).not.toHaveText(published!);
    await expect(page.getByRole('region', { name: 'Draft' }).getByRole('listitem'), 'broken rules').toHaveCount(0);
    await button(page, 'Discard draft').click();
    await submit(page, 'Discard draft');
  },

  'scoring a call': async (page) => {
    await page.getByRole('table', { name: 'To score' }).getByRole('link').first().click();
    const lines = page.getByRole('region', { name: 'Transcript' }).getByRole('listitem');
    await expect(lines.filter({ hasText: 'Customer' }).first()).toContainText(SAMPLE_TEXT);
    await button(page, /^Play/).click();
    await page.waitForFunction(() => Number(document.querySelector('audio')?.currentTime) > 0.2);
    for (const answer of await page.getByRole('radio', { name: /^(Yes|3)$/ }).all()) await answer.check();
    await expect(page.locator('.total')).toContainText('87.5');
    await button(page, /^Submit and share/).click();
    await expect(page.getByText(/^Open to appeal until/)).toBeVisible();
  },

  'searching transcripts': async (page) => {
    await openForAurora(page, 'Quality', 'Speech analytics');
    const search = page.getByRole('main').getByRole('search');
    await search.getByRole('searchbox').fill('sample');
    await button(search, 'Search').click();
    await expect(page.getByRole('article').first()).toContainText(SAMPLE_TEXT);
  },

  'hearing a text prompt': async (page) => {
    await page.locator('h1').waitFor();
    await openPage(page, 'Set-up', 'Prompts');
    await page
      .getByRole('main')
      .getByRole('link', { name: /^Apology of Cygnus/ })
      .click();
    await button(page, 'Listen').click();
    await expect(page.locator('.text-preview blockquote')).toHaveText('Sorry, name. Cygnus will call again.');
  },

  "a webhook's deliveries": async (page) => {
    await openForAurora(page, 'Set-up', 'Integrations');
    await expect(page.getByRole('row', { name: /^Sample CRM failing/ })).toBeVisible();
    const log = page.getByRole('table', { name: 'Delivery log' });
    await expect(log.getByRole('row', { name: /contact\.ended.* delivered/ }).first()).toBeVisible();
    await page.getByRole('combobox', { name: /^Stat/ }).selectOption('pending');
    await expect(log.getByRole('row', { name: /pending.*500/ })).toHaveCount(1);
  },
};
