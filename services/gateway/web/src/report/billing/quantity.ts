/** Quantities of invoice lines in a form that a reader can multiply by the price. Nothing here rounds. */

import type { InvoiceLine, Item } from '../../api/queries';
import { decimal, exact, fraction } from '../../format/money';

/** A time as decimal strings. A part that is zero is absent. */
export type Time = Partial<Record<'hour' | 'minute' | 'second', string>>;

const thousandths = (count: bigint) => decimal({ numerator: count * 1000n, denominator: 1n }, 3).replace(/\.?0+$/, '');

/** A time in the unit of its price where three places hold it exactly (258.2 min), otherwise in parts (43 min 0.5 s). */
export function timeOf(ms: bigint, perSeconds: string): Time {
  if (ms < 0n) return timeOf(-ms, perSeconds);
  const hourly = perSeconds === '3600';
  if (!hourly && perSeconds !== '60') return { second: thousandths(ms) };
  const unitMs = hourly ? 3_600_000n : 60_000n;
  if ((ms * 1000n) % unitMs === 0n) return { [hourly ? 'hour' : 'minute']: thousandths((ms * 1000n) / unitMs) };
  const hours = hourly ? ms / 3_600_000n : 0n;
  const minutes = (ms - hours * 3_600_000n) / 60_000n;
  const rest = ms % 60_000n;
  return {
    ...(hours > 0n && { hour: String(hours) }),
    ...(minutes > 0n && { minute: String(minutes) }),
    ...(rest > 0n && { second: thousandths(rest) }),
  };
}

/** The quantity of a line that charges time, in milliseconds. */
export function millisOf(seconds: string): bigint {
  const { numerator, denominator } = fraction(seconds);
  return (numerator * 1000n) / denominator;
}

/** Whether an item's exact amount is its billed time at the unit price of the line. */
export function multiplies(item: Item, line: InvoiceLine): boolean {
  if (line.unit !== 'LINE_UNIT_SECOND') return false;
  const [amount, price] = [exact(item.exactAmount), fraction(line.unitPrice)];
  // The amount is in micro-units, the time in milliseconds.
  const charged = BigInt(item.billedMs) * price.numerator * 1000n * amount.denominator;
  return charged === amount.numerator * price.denominator * BigInt(line.pricePer);
}
