/** How a time price rounds one contact, as billing does. */

import { textOf, type Fields } from '../changes/edits';
import { msOfSpan } from './spans';

/** The first increment and the further ones, in milliseconds. */
export function incrementsOf(price: Fields): [number, number] {
  const next = msOfSpan(textOf(price.increment)) || 1000;
  return [msOfSpan(textOf(price.first_increment)) || next, next];
}

/** The milliseconds that are charged for `countedMs`. */
export function chargedMs(price: Fields, countedMs: number): number {
  if (countedMs <= 0 || countedMs < (msOfSpan(textOf(price.short)) ?? 0)) return 0;
  const [first, next] = incrementsOf(price);
  const whole = price.seconds === 'up' ? Math.ceil : price.seconds === 'down' ? Math.floor : undefined;
  const measured = whole ? whole(countedMs / 1000) * 1000 : countedMs;
  const round = price.rounding === 'nearest' ? Math.round : Math.ceil;
  return first + round(Math.max(0, measured - first) / next) * next;
}
