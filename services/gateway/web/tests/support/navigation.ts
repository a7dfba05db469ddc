import { expect, type Locator, type Page } from '@playwright/test';

export const railOf = (page: Page) => page.locator('nav.groups');
export const columnOf = (page: Page) => page.locator('nav.group-pages');
export const clientFilterOf = (page: Page) => page.getByRole('banner').getByLabel('Client', { exact: true });

/** Opens a group. Desk and Floor unfold their column with the second press. */
async function openGroup(group: Locator): Promise<void> {
  await group.click();
  await expect(group).toHaveAttribute('aria-current');
  if (!(await columnOf(group.page()).isVisible())) await group.click();
}

export async function openPage(page: Page, group: string, name: string): Promise<void> {
  await openGroup(railOf(page).getByRole('link', { name: group, exact: true }));
  await columnOf(page).getByRole('link', { name }).click();
}

/** Opens each group, and returns all pages. */
export async function entriesOf(page: Page): Promise<{ name: string; href: string }[]> {
  const groups = railOf(page).getByRole('link');
  await railOf(page).locator('[aria-current]').waitFor();
  const entries = [];
  for (const group of await groups.all()) {
    await openGroup(group);
    const links = (await group.getAttribute('aria-current')) === 'page' ? group : columnOf(page).getByRole('link');
    await links.first().waitFor();
    entries.push(
      ...(await links.evaluateAll((all) =>
        all.map((it) => ({ name: it.textContent, href: it.getAttribute('href')! })),
      )),
    );
  }
  return entries;
}
