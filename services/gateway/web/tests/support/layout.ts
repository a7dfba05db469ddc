/** Checks of the layout on the smallest screen that the portal is designed for. */

import type { Page } from '@playwright/test';

export const LAPTOP = { width: 1366, height: 768 };
export const LONG_NAME = 'ООО «Северо-Западный контакт-центр»';

/** What scrolls sideways, is cut off in the frame, or covers something else. */
export const layoutFaults = (page: Page): Promise<string[]> =>
  page.evaluate(() => {
    const faults: string[] = [];
    const check = (selector: string, fault: string, test: (it: Element, box: DOMRect) => boolean) => {
      for (const it of document.querySelectorAll(selector)) {
        if (it.checkVisibility() && test(it, it.getBoundingClientRect()))
          faults.push(`${it.localName}.${it.className} ${fault}: ${it.textContent?.slice(0, 40)}`);
      }
    };
    const frame = '.top, .phone-place > *, .navigation > nav, .navigation a, .navigation .cut, .group-pages > div';
    check(
      `html, main, aside, .pane, .bill, .items, .item, .modal, ${frame}`,
      'is too wide',
      (it) => it.scrollWidth > it.clientWidth + 1,
    );
    check(
      '.top .two-lines, .phone-place > *, .groups, html:has(.workplace)',
      'is too high',
      (it) => it.scrollHeight > it.clientHeight + 1,
    );
    check('.top', 'is not one row', (_, box) => box.height !== 56);
    check('.hang-up', 'wraps', (it, box) => box.top > it.parentElement!.getBoundingClientRect().top + 8);
    check(
      '.data thead th',
      'covers a row',
      (it, box) => scrollY === 0 && box.top > it.parentElement!.getBoundingClientRect().top + 1,
    );
    return faults;
  });
