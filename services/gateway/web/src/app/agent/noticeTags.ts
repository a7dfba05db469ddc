/** The events that this browser has announced, or that the agent has seen. All tabs share them. */

const PREFIX = 'trunkline-notice ';
const SEEN = ' seen';
const TAG_COUNT_MAX = 500;
/** Other tabs see a change of the local storage a moment later. A lock covers that time. */
const CLAIM_MS = 5000;

export const isKnown = (tag: string): boolean => localStorage.getItem(PREFIX + tag) !== null;

export function onSeen(tag: string, listener: () => void, signal: AbortSignal): void {
  const changed = ({ key, newValue }: StorageEvent) => key === PREFIX + tag && newValue?.endsWith(SEEN) && listener();
  window.addEventListener('storage', changed, { signal });
}

/** Records that the agent has seen an event: no tab announces it, and its notification closes. */
export function markSeen(tag: string): void {
  const key = PREFIX + tag;
  if (localStorage.getItem(key)?.endsWith(SEEN)) return;
  remember(key, SEEN);
  // The browser tells only the other tabs.
  window.dispatchEvent(new StorageEvent('storage', { key, newValue: SEEN }));
}

/** Resolves to true in one tab only. */
export function claim(tag: string): Promise<boolean> {
  const key = PREFIX + tag;
  return new Promise((resolve, reject) => {
    const take = async (lock: unknown) => {
      const first = Boolean(lock) && !isKnown(tag);
      if (first) remember(key, '');
      resolve(first);
      await new Promise((release) => setTimeout(release, CLAIM_MS));
    };
    // A page without HTTPS has no locks.
    (navigator.locks?.request(key, { ifAvailable: true }, take) ?? take(true)).catch(reject);
  });
}

const storedAt = (key: string) => Number.parseInt(localStorage.getItem(key) ?? '0');

/** Each tag has a key of its own, so that two tabs cannot overwrite each other's. */
function remember(key: string, suffix: string): void {
  localStorage.setItem(key, Date.now() + suffix);
  const keys = Object.keys(localStorage).filter((it) => it.startsWith(PREFIX));
  if (keys.length <= TAG_COUNT_MAX) return;
  const oldest = keys.toSorted((one, other) => storedAt(one) - storedAt(other)).slice(0, TAG_COUNT_MAX / 10);
  for (const it of oldest) localStorage.removeItem(it);
}
