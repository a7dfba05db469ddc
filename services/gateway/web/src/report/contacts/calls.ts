/** The calls behind a figure: which filters the address of the list holds, and what they ask of the gateway. */

import type { ContactFilter } from '../../api/reports/reporting';
import { presets } from '../../format/presets';
import { dateOf, dayOf, startOfDay } from '../../format/time';

/** As the address has it. Days are of the view's zone; waits are seconds. */
export interface CallSearch {
  from?: string | undefined;
  to?: string | undefined;
  /** One of `PERIODS`, which moves with the date. `from` and `to` take precedence. */
  period?: string | undefined;
  queue?: string | undefined;
  agent?: string | undefined;
  outcome?: string | undefined;
  channel?: string | undefined;
  origin?: string | undefined;
  /** A wrap-up code. */
  result?: string | undefined;
  /** `result` for the contacts that have none. */
  without?: string | undefined;
  /** Only the contacts that this figure of a report, or of `term`, counts. */
  figure?: string | undefined;
  term?: string | undefined;
  caller?: string | undefined;
  longer?: string | undefined;
  within?: string | undefined;
}

export const PERIODS = ['today', 'yesterday', 'week', 'month', 'lastMonth'] as const;

export const OUTCOMES = ['answered', 'abandoned', 'left', 'live'] as const;

/** The figures of a report or a term whose contacts the server lists. */
export const FIGURES = [
  'entered',
  'answered',
  'answered_in_time',
  'answered_late',
  'abandoned',
  'abandoned_short',
  'flowed_out',
  'waiting',
  'callback',
  'callback_answered',
  'outbound',
  'outbound_answered',
  'handled',
  'transferred',
  'consulted',
  'requeued_abandoned',
  'no_answer_needed',
  'spam',
  'closed_unanswered',
  'last_message_no_answer_needed',
  'missed',
] as const;
export type Figure = (typeof FIGURES)[number];

const INSTANT = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?Z$/;

/** Where a day begins, or an instant itself; `null` when the text is neither. */
function instantOf(text: string | undefined, zone: string, days: number): number | null {
  if (text && INSTANT.test(text)) return Date.parse(text) || null;
  const date = dateOf(text);
  return date && startOfDay(date.add({ days }), zone);
}

/** The first and the last day of a relative period. */
export function daysOf(search: CallSearch, zone: string, now: number): Pick<CallSearch, 'from' | 'to'> {
  const preset = presets(zone, now).find((it) => it.id === search.period);
  return !preset || search.from || search.to ? search : { from: preset.from, to: preset.to };
}

/** From when to when; `null` where it is open. `to` is the last day of it, or an instant that is no part of it. */
export function boundsOf({ from, to }: CallSearch, zone: string): { fromMs: number | null; toMs: number | null } {
  return { fromMs: instantOf(from, zone, 0), toMs: instantOf(to, zone, 1) };
}

const textOf = (ms: number) => new Date(ms).toISOString().replace(/(:00)?\.000Z$/, 'Z');

/** The shortest text of a stretch: days where it consists of whole ones. */
export function stretch(fromMs: number, toMs: number, zone: string): { from: string; to: string } {
  const [first, end] = [dayOf(fromMs, zone), dayOf(toMs, zone)];
  if (startOfDay(first, zone) === fromMs && startOfDay(end, zone) === toMs && toMs > fromMs) {
    return { from: first.toString(), to: end.subtract({ days: 1 }).toString() };
  }
  return { from: textOf(fromMs), to: textOf(toMs) };
}

const SECONDS = /^\d{1,6}([.,]\d{1,3})?$/;
const millis = (text: string | undefined) =>
  text && SECONDS.test(text) ? String(Math.round(Number(text.replace(',', '.')) * 1000)) : undefined;

export function filterOf(search: CallSearch, zone: string, now = Date.now()): ContactFilter {
  const { fromMs, toMs } = boundsOf(daysOf(search, zone, now), zone);
  const digits = search.caller?.replace(/\D/g, '');
  const all: ContactFilter = {
    fromMs: fromMs === null ? undefined : String(fromMs),
    toMs: toMs === null ? undefined : String(toMs),
    queueId: search.queue,
    agentId: search.agent,
    outcome: search.outcome,
    channel: search.channel,
    origin: search.origin,
    wrapUpCode: search.result,
    withoutResult: search.without === 'result',
    figure: search.figure,
    term: search.term,
    caller: digits,
    waitedMsMin: millis(search.longer),
    waitedMsMax: millis(search.within),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
}
