/** The portal runs on the cluster's clock: a wait that began at the server's 12:00 must not be timed by a laptop's. */

/** The browser's own time. */
export const localNow = Date.now;

let offsetMs = 0;

/**
 * The server read its clock between `sentAt` and `receivedAt`, which bounds the offset. It moves no further than into those
 * bounds, so a right clock stays as it is, and a slow answer changes nothing.
 */
export const boundedOffset = (offset: number, serverAt: number, sentAt: number, receivedAt: number): number =>
  Math.min(Math.max(offset, serverAt - receivedAt), serverAt - sentAt);

// Replaced, not wrapped: the query cache and the date pickers read it too, and pages compare their times with the server's.
Date.now = () => localNow() + offsetMs;

/** Corrects the clock by a response that came from the gateway just now, and not from a cache. */
export function syncClock(response: Response, sentAt: number): void {
  const serverAt = Number(response.headers.get('x-trunkline-time'));
  if (serverAt) offsetMs = boundedOffset(offsetMs, serverAt, sentAt, localNow());
}
