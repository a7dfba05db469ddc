// For the sweeps on the demo only: it goes by elapsed time, which no @short test may.
import type { Page } from '@playwright/test';

/** Makes the page say whether its requests have ended, streams apart, and none has followed them. */
export const watchRequests = (page: Page) =>
  page.addInitScript(() => {
    const { fetch } = window;
    let [openCount, endedAt] = [0, 0];
    Object.assign(window, { settled: () => openCount === 0 && performance.now() - endedAt > 200 });
    window.fetch = (...of) => {
      openCount++;
      return fetch(...of).finally(() => ([openCount, endedAt] = [openCount - 1, performance.now()]));
    };
  });

export const settled = (page: Page) =>
  page.waitForFunction(() => (window as unknown as { settled: () => boolean }).settled());
