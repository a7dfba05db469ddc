/** The quarter-hours of a day as numbers, and what they say about a missed service level. */

import type { Intraday } from '../../api/reports/intraday';
import { QUARTER_MS } from '../../format/time';
import { figuresOf, type ServiceFigures } from './serviceCounts';

const HOUR_QUARTERS = 4;
/** Volume counts as the cause when it is this far above the forecast. */
const ABOVE_FORECAST = 1.2;

export interface Quarter extends ServiceFigures {
  from: number;
  /** Contacts; `undefined` without a forecast. */
  forecast: number | undefined;
  /** For the rest of today: the forecast, corrected by today's contacts so far. */
  updated: number | undefined;
  /** Agents that the forecast contacts need. */
  planned: number;
  /** Agents that the offered contacts needed. */
  needed: number;
  /** Agents that were there, on average. */
  present: number;
  /** The service level that the forecast contacts will get. */
  expectedLevel: number | undefined;
}

/** The whole hours from the first contact that came or is forecast to the last. */
export function quartersOf(day: Intraday, now: number): Quarter[] {
  const all = day.intervals.map((it): Quarter => {
    const from = Number(it.fromMs);
    const elapsed = Math.min(QUARTER_MS, now - from);
    return Object.assign(figuresOf(it.counts), {
      from,
      forecast: day.forecastWeekCount > 0 ? Number(it.forecastHundredths) / 100 : undefined,
      updated: it.updatedHundredths === undefined ? undefined : Number(it.updatedHundredths) / 100,
      planned: it.forecastAgentCount,
      needed: it.neededAgentCount,
      present: elapsed > 0 ? Number(it.staffedMs) / elapsed : 0,
      expectedLevel: it.expectedBasisPoints === undefined ? undefined : it.expectedBasisPoints / 10_000,
    });
  });
  const [first, last] = [all.findIndex(busy), all.findLastIndex(busy)];
  if (first < 0) return [];
  return all.slice(first - (first % HOUR_QUARTERS), last - (last % HOUR_QUARTERS) + HOUR_QUARTERS);
}

const busy = (it: Quarter) => it.offered > 0 || (it.forecast ?? 0) > 0;

/** Half an agent less than needed is within what rounding explains. */
export const understaffed = (it: Quarter): boolean => it.present + 0.5 < it.needed;

export interface Cause {
  /**
   * `volume`: too few agents, because more contacts came than were forecast. `staffing`: too few agents otherwise.
   * `bursts`: enough agents on average. `unknown`: no agent time is recorded, as in imported history.
   */
  kind: 'volume' | 'staffing' | 'bursts' | 'unknown';
  /** The quarter-hour with most late or abandoned contacts. */
  worst: Quarter;
  /** Late and abandoned contacts: of the day, and of its understaffed quarter-hours. */
  missed: number;
  missedShort: number;
  /** Contacts of the understaffed quarter-hours. */
  offered: number;
  forecast: number;
}

/** Why contacts were not answered in time; `null` when all were. */
export function causeOf(quarters: Quarter[]): Cause | null {
  const late = quarters.filter((it) => it.missed > 0);
  const [worst] = late.toSorted((one, other) => other.missed - one.missed);
  if (!worst) return null;
  const short = late.filter(understaffed);
  const counts = {
    worst,
    missed: sum(late, (it) => it.missed),
    missedShort: sum(short, (it) => it.missed),
    offered: sum(short, (it) => it.offered),
    forecast: Math.round(sum(short, (it) => it.forecast ?? 0)),
  };
  if (quarters.every((it) => it.present === 0)) return { ...counts, kind: 'unknown' };
  if (counts.missedShort * 2 < counts.missed) return { ...counts, kind: 'bursts' };
  const surge = worst.forecast !== undefined && counts.offered > counts.forecast * ABOVE_FORECAST;
  return { ...counts, kind: surge ? 'volume' : 'staffing' };
}

const sum = (all: Quarter[], of: (it: Quarter) => number) => all.reduce((total, it) => total + of(it), 0);
