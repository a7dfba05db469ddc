/** One tab of a browser has the phone and holds a Web Lock. The others stand by, and take over when that tab is closed. */

import type { PhoneState } from './store';

/** A tab that reloads has this long to take its lock again. A caller hears music after 3 s. */
const RELOAD_MS = 2000;

export class Tabs {
  readonly lockName: string;
  /** Stores the last state of a phone that has stopped. A tab that is closed stores none. */
  private readonly endKey: string;

  constructor(agentId: string) {
    this.lockName = `trunkline-phone-${agentId}`;
    this.endKey = `${this.lockName}-end`;
  }

  announceStart(): void {
    localStorage.removeItem(this.endKey);
  }

  announceEnd(state: PhoneState): void {
    localStorage.setItem(this.endKey, JSON.stringify(state));
  }

  /** Resolves when no tab has the phone: with its last state if it stopped, without one if its tab was closed. */
  async vacated(signal: AbortSignal): Promise<PhoneState | undefined> {
    do {
      await navigator.locks.request(this.lockName, { signal }, () => {});
      await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
    } while ((await navigator.locks.query()).held?.some((it) => it.name === this.lockName));
    signal.throwIfAborted();
    return (JSON.parse(localStorage.getItem(this.endKey) ?? 'null') as PhoneState | null) ?? undefined;
  }

  /** Calls `listener` when another tab starts the phone. */
  onStart(listener: () => void, signal: AbortSignal): void {
    window.addEventListener('storage', ({ key, newValue }) => key === this.endKey && !newValue && listener(), {
      signal,
    });
  }
}
