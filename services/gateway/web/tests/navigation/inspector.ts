/** Runs all checks of the sweep on a page, its folded parts and its dialogs. */

import type { Page } from '@playwright/test';

import { accessibilityFaults } from '../support/axe';
import { layoutFaults } from '../support/layout';
import { settled } from './requests';
import { textFaults, type Language } from './texts';

/** Where axe looks. Two views cover both languages, themes and widths. */
const VIEWS = {
  en: { width: 390, colorScheme: 'light' },
  ru: { width: 1440, colorScheme: 'dark' },
} as const;

/** Buttons that declare that they only show something. */
const OPENERS = 'button:enabled:is([aria-expanded=false], [aria-haspopup], [popovertarget])';
const DIALOG = '[role=dialog], :popover-open';

/** The kinds of elements within `scope`: what the styles and axe's rules tell apart. */
const shapesOf = (page: Page, scope: string) =>
  // Not by a locator: a live page may remove an element between its query and its evaluation.
  page.evaluate((selector) => {
    const shapes = [...document.querySelectorAll(selector)].map((element) =>
      [element.parentElement!, element].map((it) => [it.localName, it.classList, it.getAttributeNames()]).join(' '),
    );
    return [...new Set(shapes)];
  }, `:is(${scope}) *`);

/** Presses the first opener whose name is not among `done`, in one step, since a live page may remove it at any time. */
const pressOpener = (page: Page, route: string, done: Set<string>) =>
  page.locator(OPENERS).evaluateAll(
    (all: HTMLElement[], of) => {
      for (const button of all.filter((it) => it.checkVisibility())) {
        const place = button.closest('.top, .navigation, .range') ? 'any page' : of.route;
        const name = `${place} › ${button.getAttribute('name') || button.textContent || button.ariaLabel}`;
        if (of.done.includes(name)) continue;
        button.click();
        return { name, hasDialog: button.ariaHasPopup === 'dialog' };
      }
      return undefined;
    },
    { route, done: [...done] },
  );

export class Inspector {
  /** Each fault, with the first place that showed it. */
  readonly faults = new Map<string, string>();
  readonly #shapes = new Set<string>();
  readonly #openers = new Set<string>();

  constructor(
    readonly language: Language,
    readonly logins: string[],
  ) {}

  /** Opens each dialog of a route once, for the first visitor who has it. */
  async inspect(page: Page, route: string, place: string): Promise<void> {
    await this.#check(page, route, place);
    for (let opener; (opener = await pressOpener(page, route, this.#openers));) {
      const { name, hasDialog } = opener;
      this.#openers.add(name);
      const dialog = page.locator(DIALOG).first();
      if (hasDialog) await dialog.waitFor();
      await settled(page);
      if (await dialog.isVisible()) {
        await this.#check(page, 'dialog', `${place}, ${name}`, DIALOG);
        // React Aria refocuses a dialog after 500 ms. Unless the last input was a key, the focus is then lost for a frame.
        await page.keyboard.press('Pause');
        await page.locator('[role=dialog]:focus-within, :popover-open').first().waitFor();
        await page.keyboard.press('Escape');
        await dialog.waitFor({ state: 'hidden' });
      } else await this.#check(page, route, `${place}, ${name}`);
    }
  }

  async #check(page: Page, route: string, place: string, scope?: string): Promise<void> {
    const unfolded = await page
      .locator('details:not([open])')
      .evaluateAll((all) => all.map((it) => it.toggleAttribute('open')).length);
    if (unfolded > 0) await settled(page);
    const look = async () => [...(await textFaults(page, this.language, this.logins)), ...(await layoutFaults(page))];
    let faults = await look();
    if (faults.length > 0) {
      // A row that has just come to a live page still waits for its names.
      await settled(page);
      faults = await look();
    }
    const shapes = await shapesOf(page, scope ?? 'main');
    // axe takes most of the time, so it looks at an address again only if its route has a new kind of element.
    const knownCount = this.#shapes.size;
    this.#shapes.add(page.url().replace(/[?&]client=cmp_aurora$/, ''));
    for (const it of shapes) this.#shapes.add(`${route} ${it}`);
    if (this.#shapes.size > knownCount) faults.push(...(await accessibilityFaults(page, VIEWS[this.language], scope)));
    for (const it of faults) if (!this.faults.has(it)) this.faults.set(it, place);
  }
}
