/** What the rest of a day will probably bring, by the same weekdays before it, and how many agents that needs. */

import type { Cell } from '../../api/queries';
import { QUARTER_MS } from '../../format/time';

/** How many weeks are looked back. */
export const WEEKS = 4;
/** With fewer weeks that had calls there is nothing to go by. */
const WEEKS_MIN = 2;

export interface Past {
  /** Where the day began. */
  begun: number;
  cells: Cell[];
}

export interface Forecast {
  /** Calls by quarter-hour, counted from the day's begin. */
  calls: number[];
  /** How long an agent is busy with a call, in milliseconds. */
  handlingMs: number;
}

/** The mean of the weeks that had calls; `null` when they are too few. */
export function forecast(past: Past[]): Forecast | null {
  const known = past.filter(({ cells }) => cells.some((cell) => Number(cell.enteredCount) > 0));
  if (known.length < WEEKS_MIN) return null;
  const calls: number[] = [];
  let [busyMs, answered] = [0, 0];
  for (const { begun, cells } of known) {
    for (const cell of cells) {
      const place = Math.floor((Number(cell.fromMs) - begun) / QUARTER_MS);
      calls[place] = (calls[place] ?? 0) + Number(cell.enteredCount) / known.length;
      busyMs += Number(cell.talkMs) + Number(cell.wrapUpMs);
      answered += Number(cell.answeredCount);
    }
  }
  return { calls: Array.from(calls, (it) => it ?? 0), handlingMs: answered > 0 ? busyMs / answered : 0 };
}

/**
 * Chance that a caller has to wait, by Erlang C, from the recurrence on Erlang B: `B(0) = 1`, `B(n) = A·B(n−1) / (n + A·B(n−1))`.
 * `load` is in erlangs.
 */
export function waits(load: number, agents: number): number {
  if (load >= agents) return 1;
  let blocked = 1;
  for (let n = 1; n <= agents; n++) blocked = (load * blocked) / (n + load * blocked);
  return blocked / (1 - (load / agents) * (1 - blocked));
}

export interface Agreed {
  /** Which share of callers. */
  share: number;
  withinMs: number;
}

/** The fewest agents with which so many calls of a quarter-hour are answered as agreed. */
export function agentsNeeded(calls: number, handlingMs: number, { share, withinMs }: Agreed): number {
  const load = (calls * handlingMs) / QUARTER_MS;
  if (load <= 0) return 0;
  let agents = Math.floor(load) + 1;
  // With twice the load and ten more, nearly nobody waits.
  while (agents < 2 * load + 10) {
    const late = waits(load, agents) * Math.exp((-(agents - load) * withinMs) / handlingMs);
    if (1 - late >= share) break;
    agents++;
  }
  return agents;
}
