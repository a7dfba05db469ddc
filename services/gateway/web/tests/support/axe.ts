import { readFileSync } from 'node:fs';

import { expect, type Frame, type Page } from '@playwright/test';
import type axe from 'axe-core';

const AXE = readFileSync(new URL('../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');
const RULES = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'];
const WIDTHS = [390, 1440];

export interface View {
  width?: number;
  colorScheme?: 'light' | 'dark';
}

/** The page scrolls sideways at neither width, and axe finds nothing. axe is slow, so it looks at one view. */
export async function expectAccessible(page: Page, view: View = {}): Promise<void> {
  expect.soft(await accessibilityFaults(page, view), JSON.stringify(view)).toEqual([]);
}

/** Charts take their new width some frames after the window. */
const scrollsSideways = (page: Page) =>
  page.evaluate(async () => {
    for (let frame = 0; frame < 120; frame++) {
      if (document.documentElement.scrollWidth <= innerWidth) return false;
      await new Promise(requestAnimationFrame);
    }
    return true;
  });

/** What `expectAccessible` fails on. `scope` selects the part of the page that axe looks at. */
export async function accessibilityFaults(page: Page, view: View, scope?: string): Promise<string[]> {
  const { width = 1440, colorScheme = 'light' } = view;
  const before = page.viewportSize();
  const faults = [];
  for (const each of [...WIDTHS.filter((it) => it !== width), width]) {
    await page.setViewportSize({ width: each, height: 900 });
    if (await scrollsSideways(page)) faults.push(`overflow at ${each} px: ${await page.title()}`);
  }
  await page.emulateMedia({ colorScheme });
  faults.push(...(await axeFindings(page, scope)));
  if (before) await page.setViewportSize(before);
  return faults;
}

/** What axe finds in one document. */
export async function axeFindings(page: Page | Frame, scope?: string): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(AXE);
  return page.evaluate(
    async ({ runOnly, part }) => {
      const { violations } = await (window as unknown as { axe: typeof axe }).axe.run(
        (part && document.querySelector(part)) || document,
        {
          runOnly,
          iframes: false,
          resultTypes: ['violations'],
        },
      );
      return violations.map(({ id, nodes: [it] }) => `${id}: ${it?.html.slice(0, 160)} (${it?.failureSummary})`);
    },
    { runOnly: RULES, part: scope },
  );
}
