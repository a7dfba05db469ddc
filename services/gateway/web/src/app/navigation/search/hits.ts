/** The hits of one kind, merged over clients and pages. */

import type { components } from '../../../api/schema';
import type { SearchResult } from '../setupIndex';

export const PREVIEW_COUNT = 3;

export type Kind = 'pages' | 'customers' | 'cases' | 'calls' | 'messages' | 'transcripts' | 'agents' | 'setup';

export type ThreadHit = components['schemas']['trunkline.channels.v1.ThreadHit'];

export interface Hit extends SearchResult {
  client?: string;
  atMs?: number;
  /** It comes first whatever its time, as the case whose number is the query. */
  exact?: boolean;
  /** Present for a customer, a case or a message. */
  thread?: ThreadHit;
}

export interface HitPage {
  hits: Hit[];
  nextPageToken: string;
  incomplete?: boolean;
}

export interface Section {
  kind: Kind;
  hits: Hit[];
  pending?: boolean;
  incomplete?: boolean;
  /** `clients` is empty when all have failed. */
  failure?: { error: unknown; clients: string[]; retry: () => void };
  /** How many hits no further page can come before; all by default. */
  orderedCount?: number;
  /** Requests the next page of each client that has one. */
  loadMore?: () => void;
}

const rank = (hit: Hit) => (hit.exact ? Number.MAX_SAFE_INTEGER : (hit.atMs ?? 0));

/** Takes what each client has given so far. Of a repeated customer or thread, the newest hit stays. */
export function merged(clients: HitPage[]): Pick<Section, 'hits' | 'orderedCount'> {
  const seen = new Set<string>();
  const hits = clients
    .flatMap((it) => it.hits)
    .toSorted((one, other) => rank(other) - rank(one))
    .filter(({ id }) => !seen.has(id) && seen.add(id));
  const ends = clients.flatMap((it) => (it.nextPageToken ? it.hits.slice(-1).map(rank) : []));
  const unreadBelow = Math.max(0, ...ends);
  return { hits, orderedCount: hits.filter((it) => rank(it) >= unreadBelow).length };
}

/** The selected hit stays, however many newer ones arrive. */
export function shownHits({ hits, orderedCount = hits.length }: Section, countMax: number, active?: string): Hit[] {
  const count = Math.max(PREVIEW_COUNT, Math.min(countMax, orderedCount));
  return hits.filter((it, index) => index < count || it.id === active);
}
