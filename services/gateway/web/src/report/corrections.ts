/** Where two states of one report differ. */

import type { Tally } from './tally';

interface Stretch {
  from: number;
  of: string;
  tally: Tally;
}

interface Known {
  calls: number;
  level: number | null;
}

export interface Correction {
  from: number;
  of: string;
  before: Known;
  now: Known;
}

const NOTHING: Known = { calls: 0, level: null };
const known = (it: Stretch): Known => ({ calls: it.tally.entered, level: it.tally.serviceLevel });
const key = (it: Stretch) => `${it.from} ${it.of}`;

/** In the order of time. A step that one state lacks had no calls there. */
export function corrections(then: Stretch[], now: Stretch[]): Correction[] {
  const all = new Map<string, Correction>();
  for (const it of then) all.set(key(it), { from: it.from, of: it.of, before: known(it), now: NOTHING });
  for (const it of now) {
    const before = all.get(key(it))?.before ?? NOTHING;
    all.set(key(it), { from: it.from, of: it.of, before, now: known(it) });
  }
  return [...all.values()]
    .filter((it) => it.before.calls !== it.now.calls || it.before.level !== it.now.level)
    .toSorted((one, other) => one.from - other.from);
}
