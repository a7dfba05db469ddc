// What every page must be in both widths and themes: nothing cut off, and no finding of axe.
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

/** Each width gets one of the themes; `flipped` swaps them, so that two calls cover all four combinations. */
export async function sound(page, flipped = false) {
  await page.evaluate(AXE);
  for (const [index, width] of WIDTHS.entries()) {
    const colorScheme = (index === 0) === flipped ? 'dark' : 'light';
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    // Charts take their new width with the next frame. Then nothing may stand out at the right.
    await page.waitForFunction(() => document.documentElement.scrollWidth <= window.innerWidth);
    assert.deepEqual(await findings(page), [], `${colorScheme}, ${width} px`);
  }
}
