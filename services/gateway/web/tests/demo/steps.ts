import { expect, type FrameLocator, type Locator, type Page } from '@playwright/test';

import type { Cluster } from '../support/cluster';
import { AURORA } from '../support/figures';
import { railOf } from '../support/navigation';

export const button = (within: Page | Locator | FrameLocator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true });

export const openGroup = (page: Page, name: string) => railOf(page).getByRole('link', { name, exact: true }).click();

/** Writes into the widget of the sample page, and returns its messages. */
export async function writeChat(site: Page, name: string, text: string): Promise<Locator> {
  await button(site, 'Chat').click();
  const chat = site.frameLocator('iframe');
  await chat.getByRole('textbox', { name: /^Your name/ }).fill(name);
  await chat.getByRole('textbox', { name: 'Message' }).fill(text);
  await button(chat, 'Send').click();
  return chat.getByRole('log');
}

/** Chooses the month of Anna's second call. That is the running one, unless the demo started before its first midnight. */
export async function chooseStartMonth(page: Page, cluster: Cluster): Promise<void> {
  const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', { ...AURORA, agentId: 'agt_anna' });
  const ended = new Date(Number(contacts.at(-2)?.endedAtMs));
  await page
    .getByLabel('Month')
    .selectOption(ended.toLocaleDateString('sv', { timeZone: 'Europe/Berlin' }).slice(0, 7));
}

/** Other tests share the demo, and expect the visitor's agents signed out. */
export async function endShift(page: Page): Promise<void> {
  await button(page, /^End shift/).click();
  await expect(page.getByRole('heading', { name: 'Your shift has not started' })).toBeVisible();
}
