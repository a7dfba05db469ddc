/** What each second of a contact was, by its facts, and which seconds a price counts. */

import type { Contact, Fact, InvoiceLine, Item } from '../../api/queries';

export type Kind = 'greeting' | 'bot' | 'waiting' | 'talking' | 'interpreter' | 'hold' | 'after';

export interface Span {
  from: number;
  to: number;
}

export interface Phase extends Span {
  kind: Kind;
}

/** What the caller does from a fact on; `null` while the caller is off the line. */
const CALLER: Record<string, Kind | null> = {
  ContactArrived: 'greeting',
  BotStarted: 'bot',
  ContactQueueRequested: 'waiting',
  ContactConnected: 'talking',
  ContactJoined: 'talking',
  OutsideConnected: 'talking',
  LegHeld: 'hold',
  LegRetrieved: 'talking',
  CallbackPromised: null,
  ContactEnded: null,
};

/**
 * The phases of a contact in order, without empty ones. An open phase ends at `now`. Wrap-up shows only after the caller has
 * left: after a transfer the first agent's wrap-up runs beside the caller's next phase.
 */
export function phases(facts: Fact[], now: number, interpreterCalls: Contact['interpreterCalls'] = []): Phase[] {
  const found: Phase[] = [];
  let caller: Kind | null = null;
  let wrapUpCount = 0;
  facts.forEach((fact, index) => {
    const next = CALLER[fact.name];
    if (next !== undefined) caller = next;
    if (fact.name === 'BotEnded' && caller === 'bot') caller = 'greeting';
    if (fact.name === 'WrapUpStarted') wrapUpCount++;
    if (fact.name === 'WrapUpEnded') wrapUpCount--;
    const [from, to] = [Number(fact.occurredAtMs), Number(facts[index + 1]?.occurredAtMs ?? now)];
    const interpreted = interpreterCalls.some(
      (it) => +it.joinedAtMs > 0 && +it.joinedAtMs <= from && from < (+it.endedAtMs || Infinity),
    );
    const kind = caller && interpreted ? 'interpreter' : (caller ?? (wrapUpCount > 0 ? 'after' : null));
    if (!kind || to <= from) return;
    const last = found.at(-1);
    if (last?.kind === kind && last.to === from) last.to = to;
    else found.push({ kind, from, to });
  });
  return found;
}

/** In order of time, with touching and overlapping spans joined. */
export function merged(spans: Span[]): Span[] {
  const found: Span[] = [];
  for (const { from, to } of spans.toSorted((one, other) => one.from - other.from)) {
    const last = found.at(-1);
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else if (to > from) found.push({ from, to });
  }
  return found;
}

/** The facts of one instant come from several services, whose clocks differ by less than this. */
export const CLOCK_SKEW_MS = 1000;

/**
 * The seconds that an item's price counts; none where they are not known. A contract with one price has no breakdown, and counts
 * everything between the item's first and last fact.
 */
export function counted(item: Item, facts: Fact[]): Span[] {
  if (item.breakdown) return merged(item.breakdown.counted.map((it) => ({ from: +it.fromMs, to: +it.toMs })));
  const at = facts.filter((fact) => item.causeEventIds.includes(fact.eventId)).map((fact) => Number(fact.occurredAtMs));
  const [from, to] = [Math.min(...at), Math.max(...at)];
  const measuredMs = Number(item.measuredMs);
  return measuredMs > 0 && Math.abs(to - from - measuredMs) < CLOCK_SKEW_MS ? [{ from, to }] : [];
}

/** What the increments added to the counted time; negative when they round down. */
export const roundingMs = (item: Item): number =>
  item.breakdown ? Number(item.breakdown.roundingMs) : Number(item.billedMs) - Number(item.measuredMs);

/** Whether an item is charged by time rather than by the piece. */
export const timed = (item: Item, line: InvoiceLine | undefined): boolean =>
  line ? line.kind === 'INVOICE_LINE_KIND_TIME' : Boolean(item.breakdown) || item.billedMs !== '0';

const ZONE_OFFSET_MS_MAX = 14 * 3_600_000;

/** The months, `YYYY-MM`, in which work between two instants can be billed, whatever the time zone of the contract. */
export function billingMonths({ from, to }: Span): string[] {
  const first = new Date(from - ZONE_OFFSET_MS_MAX);
  const months: string[] = [];
  for (let month = first.getUTCMonth(); ; month++) {
    const start = new Date(Date.UTC(first.getUTCFullYear(), month));
    if (start.getTime() > to + ZONE_OFFSET_MS_MAX) return months;
    months.push(start.toISOString().slice(0, 7));
  }
}
