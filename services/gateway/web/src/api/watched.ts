/** Everything of one kind, by id, kept current by a stream of its changes. */

import { session } from '../session/key';
import { messages } from './events';
import { absent, passing } from './problem';

const PAUSE_MS = 1000;
/** An update may bring a stream that is not there. */
const ABSENT_PAUSE_MS = 60_000;
/** Changes that come closer together are shown at once. */
const SHOW_MS = 100;
/** A follower may be behind. After this long the leader is looked for again. */
const STALE_MS_MAX = 10_000;
/** The stream outlives a page by this much, so that going from one to the next does not begin it anew. */
const LINGER_MS = 3000;

export interface Snapshot<T> {
  /** By id; absent until the first message. */
  all: T[] | null;
  /** Unix time at which the last message came; zero before the first. */
  heardAt: number;
  /** Why there is nothing newer. */
  error: unknown;
  /** Whether a voter tells that does not lead. */
  stale: boolean;
}

const UNHEARD: Snapshot<never> = { all: null, heardAt: 0, error: null, stale: false };

/** What a kind of message says. */
export interface Reading<M, T> {
  path: (staleOk: boolean) => string;
  /** Whether others than the leader can be asked. */
  othersKnow: boolean;
  /** Whether everything known before is forgotten. */
  whole: (message: M) => boolean;
  changed: (message: M) => T[];
  gone: (message: M) => string[];
  id: (item: T) => string;
  stale: (message: M) => boolean;
  /** Whether each message is whole and bears no place. */
  placeless?: boolean;
}

export class Watched<M, T> {
  private items = new Map<string, T>();
  private snapshot: Snapshot<T> = UNHEARD;
  private readonly listeners = new Set<() => void>();
  private parts: M[] = [];
  private place = '';
  private end: AbortController | null = null;
  private shown = 0;
  private lingering = 0;

  constructor(private readonly reading: Reading<M, T>) {
    session.listen(() => this.forget());
  }

  readonly now = (): Snapshot<T> => this.snapshot;

  /** Follows the stream for as long as there are listeners. */
  readonly listen = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    clearTimeout(this.lingering);
    if (!this.end) void this.follow((this.end = new AbortController()).signal);
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.lingering = window.setTimeout(() => this.stop(), LINGER_MS);
    };
  };

  private stop(): void {
    this.end?.abort();
    this.end = null;
  }

  /** Another key may see other things. */
  private forget(): void {
    this.stop();
    this.items.clear();
    [this.parts, this.place] = [[], ''];
    this.snapshot = UNHEARD;
    if (this.listeners.size > 0 && session.now().by) void this.follow((this.end = new AbortController()).signal);
  }

  /** Messages of one instant count together; the last of them bears its place. */
  take(message: M, place: string): void {
    this.parts.push(message);
    if (!place && !this.reading.placeless) return;
    let added = false;
    for (const part of this.parts.splice(0)) {
      if (this.reading.whole(part)) this.items.clear();
      for (const item of this.reading.changed(part)) {
        added ||= !this.items.has(this.reading.id(item));
        this.items.set(this.reading.id(item), item);
      }
      for (const id of this.reading.gone(part)) this.items.delete(id);
    }
    this.place = place;
    // A map keeps its order, so only a new id needs a sort.
    if (added) this.items = new Map([...this.items].toSorted(([one], [other]) => (one < other ? -1 : 1)));
    const all = [...this.items.values()];
    this.snapshot = { all, heardAt: Date.now(), error: null, stale: this.reading.stale(message) };
    this.show();
  }

  private show(): void {
    if (this.shown) return;
    this.shown = window.setTimeout(() => {
      this.shown = 0;
      for (const listener of this.listeners) listener();
    }, SHOW_MS);
  }

  /** When the leader does not answer, another that knows is asked. */
  private async follow(signal: AbortSignal): Promise<void> {
    for (let staleOk = false; !signal.aborted && session.now().by;) {
      const begun = Date.now();
      let heard = false;
      let pause = PAUSE_MS;
      try {
        for await (const [message, place] of messages<M>(this.reading.path(staleOk), this.place, signal)) {
          heard = true;
          this.take(message, place);
          if (this.snapshot.stale && Date.now() - begun > STALE_MS_MAX) break;
        }
      } catch (error) {
        if (signal.aborted) return;
        this.snapshot = { ...this.snapshot, error };
        this.show();
        // A place that the gateway refuses is forgotten: the stream begins with everything.
        if (!passing(error)) this.place = '';
        if (absent(error)) pause = ABSENT_PAUSE_MS;
      }
      this.parts = [];
      staleOk = this.reading.othersKnow && !staleOk && !heard;
      if (!staleOk) await new Promise((resolve) => setTimeout(resolve, pause));
    }
    if (this.end?.signal === signal) this.end = null;
  }
}
