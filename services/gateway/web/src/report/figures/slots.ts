/** The quarter-hours of a day with what came and what is expected. */

import type { Cell } from '../../api/queries';
import { QUARTER_MS } from '../../format/time';
import type { Forecast } from './forecast';

export interface Slot {
  from: number;
  came: number;
  expected: number;
}

/** From the hour of the first call that came or is expected up to the last. */
export function slotsOf(cells: Cell[], expected: Forecast | null, begun: number): Slot[] {
  const came = new Map<number, number>();
  for (const cell of cells) {
    const place = Math.floor((Number(cell.fromMs) - begun) / QUARTER_MS);
    came.set(place, (came.get(place) ?? 0) + Number(cell.enteredCount));
  }
  const ahead = expected?.calls ?? [];
  const places = [...came.keys(), ...ahead.flatMap((calls, place) => (calls > 0 ? [place] : []))];
  if (places.length === 0) return [];
  const [first, last] = [Math.floor(Math.min(...places) / 4) * 4, Math.ceil((Math.max(...places) + 1) / 4) * 4];
  return Array.from({ length: last - first }, (_, index) => {
    const place = first + index;
    return { from: begun + place * QUARTER_MS, came: came.get(place) ?? 0, expected: ahead[place] ?? 0 };
  });
}
