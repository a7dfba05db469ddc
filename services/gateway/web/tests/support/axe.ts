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
export async function expectAccessible(page: Page, { width = 1440, colorScheme = 'light' }: View = {}): Promise<void> {
  const before = page.viewportSize();
  for (const each of [...WIDTHS.filter((it) => it !== width), width]) {
    await page.setViewportSize({ width: each, height: 900 });
    // Charts take their new width with the next frame.
    const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
    await expect.poll(overflow, { message: `overflow at ${each} px`, intervals: [50] }).toBeLessThanOrEqual(0);
  }
  await page.emulateMedia({ colorScheme });
  expect.soft(await axeFindings(page), `axe, ${colorScheme}, ${width} px`).toEqual([]);
  if (before) await page.setViewportSize(before);
}

/** What axe finds in one document. */
export async function axeFindings(page: Page | Frame): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(AXE);
  return page.evaluate(async (runOnly) => {
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run(document, {
      runOnly,
      iframes: false,
      resultTypes: ['violations'],
    });
    return violations.map(({ id, nodes: [it] }) => `${id}: ${it?.html.slice(0, 160)} (${it?.failureSummary})`);
  }, RULES);
}
