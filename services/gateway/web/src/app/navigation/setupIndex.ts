/** What the set-up tells the navigation. Only the set-up has the configuration with its pending changes. */

import { useSyncExternalStore } from 'react';

import type { Address } from './places';

export interface SearchResult {
  /** The id of its element, which stays the same while other results arrive. */
  id: string;
  title: string;
  detail: string;
  address: Address;
}

export interface SetupIndex {
  /** The figure beside a section, by its route. */
  counts: Record<string, number>;
  /** The items whose title passes the test. */
  find: (test: (title: string) => boolean) => SearchResult[];
}

let index: SetupIndex | undefined;
const listeners = new Set<() => void>();

export function publishSetupIndex(next: SetupIndex | undefined): void {
  index = next;
  for (const listener of listeners) listener();
}

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useSetupIndex = (): SetupIndex | undefined => useSyncExternalStore(listen, () => index);
