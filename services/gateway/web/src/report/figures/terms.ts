/** How the server's verdicts on the agreed terms are presented: which value stands for a term, and which term comes first. */

import type { Term, TermValue } from '../../api/reports/reporting';
import type { MessageId } from '../../i18n/languages';
import { stretch, type CallSearch } from '../contacts/calls';
import type { Span } from '../contacts/seconds';
import type { Tally } from './tally';

/** Another metric shows the name that the contract gives it. */
export const METRICS: Record<string, MessageId> = {
  service_level: 'term.serviceLevel',
  intervals_kept: 'term.intervalsKept',
  abandonment: 'term.abandonment',
  average_speed_of_answer: 'term.speedOfAnswer',
  average_handling_time: 'term.handlingTime',
  longest_wait: 'term.longestWait',
};

/** The shape and colour of a verdict; others are open. */
export const TONES: Record<string, string> = { kept: 'kept', missed: 'lost' };

/** Whether the judged period holds several of the term's own periods, as a month holds the days of a daily term. */
export const repeats = (term: Term): boolean => term.periodCount > 1;

/** The value that stands for a term in the judged period. */
export const valueOf = (term: Term): TermValue | undefined => (repeats(term) ? term.overall : term.soFar);

/** The contacts that a term counts between two instants. */
export const callsOfTerm = (term: Term, { from, to }: Span, zone: string): CallSearch => ({
  ...stretch(from, to, zone),
  term: term.term,
});

/** The time that `valueOf` covers. */
export const spanOf = (term: Term, judged: Span): Span =>
  repeats(term) ? judged : { from: Number(term.fromMs), to: Math.min(Number(term.toMs), judged.to) };

/** Hundredths of a percent, or milliseconds. */
const amount = (term: Term, of: TermValue): number => (term.unit === 'share' ? of.basisPoints : Number(of.valueMs));

/** The amount as it is displayed: shares rounded to a tenth of a percent, times cut to whole seconds. */
export const displayed = (term: Term, of: TermValue): number =>
  term.unit === 'share' ? Math.round(of.basisPoints / 10) * 10 : Math.floor(Number(of.valueMs) / 1000) * 1000;

/** What is to spare, in the unit of the term; negative when it is missed, `null` when nothing was measured. */
export function margin(term: Term, of: TermValue | undefined, measure = amount): number | null {
  if (!of || !term.agreed) return null;
  const more = measure(term, of) - amount(term, term.agreed);
  return term.moreIsBetter ? more : -more;
}

/** Whether a report's row is a day below an agreed service level. A term that counts the day differently says nothing of the row. */
export function belowAgreed(terms: Term[], { from, to }: Span, tally: Tally): boolean {
  return terms.some((term) => {
    const value = term.days.find((it) => Number(it.fromMs) === from && Number(it.toMs) === to)?.value;
    const same = Number(value?.numerator) === tally.served && Number(value?.denominator) === tally.counted;
    return term.metric === 'service_level' && same && (margin(term, value) ?? 0) < 0;
  });
}

/** Where the period will probably end, of a term that is missed now or kept now. */
export type Prospect = 'recovers' | 'mayRecover' | 'staysMissed' | 'staysKept' | 'mayBreak' | 'breaks';

/** `null` for a term that repeats: a missed day does not recover. */
export function prospect(term: Term): Prospect | null {
  const { low, middle, high } = term.expected ?? {};
  if (!low || !middle || !high || term.verdict === 'open' || repeats(term)) return null;
  const spare = (of: TermValue) => (margin(term, of) ?? 0) >= 0;
  const [worst, best] = term.moreIsBetter ? [low, high] : [high, low];
  if (term.verdict === 'missed') return spare(middle) ? 'recovers' : spare(best) ? 'mayRecover' : 'staysMissed';
  return spare(worst) ? 'staysKept' : spare(middle) ? 'mayBreak' : 'breaks';
}

export interface Verdict {
  kept: number;
  /** Terms of which something was measured. */
  all: number;
  /** The one that is missed by most, else the one that has least to spare, each in its worst period. */
  worst: Term | null;
}

function room(term: Term): number {
  const least = Math.min(...term.periods.map((it) => margin(term, it.value) ?? 0));
  return least / Math.max(1, term.agreed ? amount(term, term.agreed) : 1);
}

const keeps = (term: Term) => Number(term.verdict === 'kept');

export function verdictOf(terms: Term[]): Verdict {
  const known = terms.filter((term) => term.verdict !== 'open');
  return {
    kept: known.filter(keeps).length,
    all: known.length,
    worst: known.toSorted((one, other) => keeps(one) - keeps(other) || room(one) - room(other))[0] ?? null,
  };
}
