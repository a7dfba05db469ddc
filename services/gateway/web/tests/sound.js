// What every page must be: nothing cut off, and no finding of axe.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const AXE = readFileSync(new URL('../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');
const RULES = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'];
export const WIDTHS = [1440, 390];

async function findings(page) {
  const found = await page.evaluate(
    (rules) => globalThis.axe.run(document, { runOnly: rules, resultTypes: ['violations'] }),
    RULES,
  );
  return found.violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 160)} (${nodes[0].failureSummary})`);
}

/** Nothing may stand out at either width. axe, which is slow, looks at one width in one theme. */
export async function sound(page, { width = 390, colorScheme = 'light' } = {}) {
  for (const each of [...WIDTHS.filter((it) => it !== width), width]) {
    await page.setViewportSize({ width: each, height: 900 });
    // Charts take their new width with the next frame.
    await page.waitForFunction(() => document.documentElement.scrollWidth <= window.innerWidth);
  }
  await page.emulateMedia({ colorScheme });
  await page.evaluate(AXE);
  assert.deepEqual(await findings(page), [], `${colorScheme}, ${width} px`);
}
