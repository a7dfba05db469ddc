import { readFileSync } from 'node:fs';

import { expect, type Locator, type Page } from '@playwright/test';

export const button = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true });

/** Presses a button, and returns the text of the file that it saves. */
export async function downloaded(page: Page, name: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), button(page, name).click()]);
  return readFileSync(await file.path(), 'utf8');
}

export async function applyChanges(page: Page, revision: number): Promise<void> {
  await page.keyboard.press('Control+Enter');
  await button(page, /^Apply \d+ change/).click();
  await expect(page.getByText(`Revision ${revision} is applied.`)).toBeVisible();
}
