// Every page of each role's navigation at 1366 × 768, in both languages, with long names. Russian pages have no English.
import type { Page } from '@playwright/test';

import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults, LONG_NAME } from '../support/layout';
import { entriesOf, railOf } from '../support/navigation';
import { englishOn, watchTypedTexts } from './english';
import { settled, watchRequests } from './requests';

/** Other tests share the demo, so the names change only on their way to this page. */
async function prepare(page: Page): Promise<void> {
  await page.addInitScript((name) => {
    const { fetch } = window;
    window.fetch = async (...of) => {
      const response = await fetch(...of);
      if (response.status !== 200 || !/\/(session|names)$/.test(response.url)) return response;
      return new Response((await response.text()).replaceAll(/Northwind[^"]*|Aurora Travel GmbH/g, name), response);
    };
  }, LONG_NAME);
  await watchTypedTexts(page);
  await watchRequests(page);
}

const placesOf = (page: Page) =>
  page
    .locator('.top > *, .groups > a')
    .evaluateAll((all) => all.map((it) => it.getBoundingClientRect()).map(({ x, width }) => [x, width]));

for (const language of ['en', 'ru'] as const) {
  for (const role of ['administrator', 'supervisor', 'evaluator', 'agent', 'manager'] as const) {
    test(`the ${role}’s pages fit a laptop in ${language}`, async ({ signIn }) => {
      test.slow();
      const visitor = role === 'evaluator' ? { login: 'vera' } : role;
      const page = await signIn(visitor, '/?client=cmp_aurora', { language, viewport: LAPTOP, prepare });
      const entries = await entriesOf(page);
      await expect(page.locator('html')).toHaveAttribute('lang', language);
      const [groups, places] = [await railOf(page).textContent(), await placesOf(page)];
      for (const { href } of entries) {
        // Without a reload, the styles of all pages before stay in force, as they do for a user.
        await page.evaluate((to) => history.pushState(history.state, '', to), href);
        await page.locator(`.navigation [aria-current][href="${href}"]`).first().waitFor({ state: 'attached' });
        await expect(page.locator('h1').first()).not.toHaveText(/^(Nothing is here|This page could not be drawn)/);
        await settled(page);
        expect.soft(await layoutFaults(page), href).toEqual([]);
        if (language === 'ru') expect.soft(await englishOn(page), href).toEqual([]);
        expect(await railOf(page).textContent(), href).toBe(groups);
        if (!href.includes('/wall')) expect(await placesOf(page), href).toEqual(places);
      }
    });
  }
}
