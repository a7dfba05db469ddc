/** The rows of the client's manager. */

import { expect } from '@playwright/test';

import { submit } from '../support/dialog';
import { lastInvoice } from '../support/figures';
import { openPage } from '../support/navigation';
import { button, chooseStartMonth, openGroup } from './steps';
import type { RowTests } from './table';

export const CLIENT_ROWS: RowTests = {
  'CSAT, NPS and reasons for contact': async (page, cluster) => {
    await openPage(page, 'Quality', 'Results');
    await chooseStartMonth(page, cluster);
    for (const name of [/^CSAT [\d.]+% [1-9]/, /^NPS [-−+]?[\d.]+ [1-9]/, /^(Booking|Travel) \/ \D+ [1-9]/]) {
      await expect(page.getByRole('row', { name }).first()).toBeVisible();
    }
  },

  'reading a Telegram thread': async (page) => {
    await page.getByRole('banner').getByRole('search').locator('input').fill('check-in');
    await page
      .getByText(/When does check-in open/)
      .first()
      .click();
    await expect(page.getByRole('main')).toContainText(/Mateo Silva.*Online, 24 hours before the flight/s);
  },

  'approving a script': async (page, cluster) => {
    await openPage(page, 'Agreement', 'Approvals');
    await expect(page.locator('ins', { hasText: 'recorded' })).toBeVisible();
    await button(page, 'Approve: Scripts').click();
    await submit(page, 'Approve');
    // The news about the strike still waits.
    await expect(page.locator('h1')).toHaveText('1 change waits for approval');
    expect(await cluster.run('get')).toContain('Say that the call is **recorded**');
    // Other tests expect a proposal.
    const json = JSON.stringify({ text: '# Aurora Travel, good day\n- Ask for the **booking number**.\n' });
    await cluster.post('/v1/directory/changes:apply', {
      edits: [{ kind: 'script', key: 'scr_aurora-greeting', change: 'CHANGE_KIND_CHANGED', json }],
      author: 'ada',
    });
    await page.reload();
    await expect(page.locator('h1')).toHaveText('2 changes wait for approval');
  },

  'judging a trial': async (page) => {
    await openPage(page, 'Agreement', 'Trial');
    const criterion = page.getByRole('row', { name: /^Blocking defects/ });
    await expect(criterion).toContainText('Not met');
    await button(page, /^Close: Agents quote/).click();
    await submit(page, 'Close');
    await expect(criterion).toContainText('Met');
  },

  'an invoice with a service credit, and a dispute': async (page, cluster) => {
    const { invoice } = await lastInvoice(cluster);
    await openGroup(page, 'Billing');
    await page.getByRole('link', { name: invoice.number }).click();
    await expect(page.locator('.bill .lines li', { hasText: '80 % within 20 s' })).toContainText(/[-−]€\d/);
    await openPage(page, 'Billing', 'Disputes');
    await page
      .getByRole('row', { name: /on hold for most/ })
      .getByRole('link')
      .first()
      .click();
    await expect(page.locator('h1')).toHaveText(/^€[\d.]+ disputed/);
  },
};
