// For the sweep on the demo only: it goes by elapsed time, which no @short test may.
import type { Page } from '@playwright/test';

/** Makes the page say whether its requests have ended, streams apart, and none has followed them. */
export const watchRequests = (page: Page) =>
  page.addInitScript(() => {
    const { fetch, setTimeout } = window;
    const QUIET_MS = 60;
    let [openCount, quietAt] = [0, 0];
    const busyFor = (ms: number) => (quietAt = Math.max(quietAt, performance.now() + ms));
    const end = (ms: number) => {
      openCount--;
      busyFor(ms);
    };
    Object.assign(window, { settled: () => openCount === 0 && performance.now() > quietAt });
    const read = async (response: Response) => {
      // The first event of a stream follows its headers.
      if (response.headers.get('content-type')?.includes('event-stream')) return 200;
      await response.clone().arrayBuffer();
      return QUIET_MS;
    };
    window.fetch = (...of) => {
      openCount++;
      const response = fetch(...of);
      void response.then(read).then(end, () => end(QUIET_MS));
      return response;
    };
    // React shows what was loaded on demand up to 300 ms late, by a timer.
    window.setTimeout = ((run: () => void, ms = 0, ...rest: []) => {
      if (ms > 0 && ms <= 300) busyFor(ms + QUIET_MS);
      return setTimeout(run, ms, ...rest);
    }) as typeof setTimeout;
    // Vite adds a link for each script and style sheet that is loaded on demand.
    const count = ({ addedNodes: [link] }: MutationRecord) => {
      if (!(link instanceof HTMLLinkElement) || link.rel === 'icon') return;
      openCount++;
      for (const event of ['load', 'error']) link.addEventListener(event, () => end(QUIET_MS));
    };
    addEventListener('DOMContentLoaded', () =>
      new MutationObserver((all) => all.forEach(count)).observe(document.head, { childList: true }),
    );
  });

export async function settled(page: Page): Promise<void> {
  // What has just been drawn sends its requests with the next frame.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done))));
  await page.waitForFunction(() => (window as unknown as { settled: () => boolean }).settled());
}
