import type { Page } from '@playwright/test';

/** Types a day, as `2027-03-24`, into an empty date field of the open dialog. */
export async function typeDay(page: Page, label: string, day: string): Promise<void> {
  const field = page.getByRole('dialog').getByRole('group', { name: label, exact: true });
  await field.getByRole('spinbutton').first().click();
  await page.keyboard.type(day.split('-').toReversed().join(''));
}

/** Fills in the open dialog's fields by their labels, presses its button, and waits until it has closed. */
export async function submit(page: Page, button: string, fields: Record<string, string> = {}): Promise<void> {
  const dialog = page.getByRole('dialog');
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(value);
  await dialog.getByRole('button', { name: button, exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
}
