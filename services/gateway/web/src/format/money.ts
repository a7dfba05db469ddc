/** Money without floating point: amounts are micro-units, exact ones fractions of them. `Intl` takes decimals as text. */

/** An exact amount in micro-units. */
export interface Exact {
  numerator: bigint;
  denominator: bigint;
}

/** `numerator/denominator`, as the ledger writes exact amounts. */
export function exact(text: string): Exact {
  const [numerator = '0', denominator = '1'] = text.split('/');
  return { numerator: BigInt(numerator), denominator: BigInt(denominator) };
}

export function sum(amounts: Iterable<Exact>): Exact {
  let [numerator, denominator] = [0n, 1n];
  for (const it of amounts) {
    if (it.denominator === denominator) {
      numerator += it.numerator;
      continue;
    }
    const common = divisor(denominator, it.denominator);
    numerator = numerator * (it.denominator / common) + it.numerator * (denominator / common);
    denominator *= it.denominator / common;
  }
  return { numerator, denominator };
}

function divisor(one: bigint, other: bigint): bigint {
  while (other > 0n) [one, other] = [other, one % other];
  return one;
}

/** Units of the currency as a decimal number, rounded half away from zero to `digits` places. */
export function decimal({ numerator, denominator }: Exact, digits: number): string {
  const scaled = (numerator < 0n ? -numerator : numerator) * 10n ** BigInt(digits) * 2n;
  const micros = denominator * 1_000_000n;
  const rounded = ((scaled + micros) / (2n * micros)).toString().padStart(digits + 1, '0');
  const sign = numerator < 0n && BigInt(rounded) > 0n ? '-' : '';
  const whole = rounded.slice(0, rounded.length - digits);
  return sign + whole + (digits > 0 ? `.${rounded.slice(-digits)}` : '');
}

type DecimalText = Intl.StringNumericLiteral;

/** The amount of an invoice or a line, with the currency's own places. Without a contract there is no currency, and no amount. */
export function money(micros: string, currency: string, locale: string): string {
  if (!currency) return '–';
  const format = new Intl.NumberFormat(locale, { style: 'currency', currency });
  return format.format(decimal(exact(micros), format.resolvedOptions().maximumFractionDigits ?? 2) as DecimalText);
}

/** An amount that is not rounded to the currency yet: with at least one place more, and at most `digitsMax`. */
export function exactMoney(amount: Exact, currency: string, locale: string, digitsMax = 3): string {
  const own =
    new Intl.NumberFormat(locale, { style: 'currency', currency }).resolvedOptions().maximumFractionDigits ?? 2;
  const format = new Intl.NumberFormat(locale, {
    style: 'currency',
    currency,
    minimumFractionDigits: Math.min(own + 1, digitsMax),
    maximumFractionDigits: digitsMax,
  });
  return format.format(decimal(amount, digitsMax) as DecimalText);
}

/** A decimal number such as `-2580.5` as an exact fraction. */
export function fraction(text: string): Exact {
  const [whole = '', places = ''] = text.split('.');
  return { numerator: BigInt(whole + places), denominator: 10n ** BigInt(places.length) };
}

/** A unit price, given in whole units of the currency. It keeps every place: a rounded price would not multiply. */
export function unitPrice(units: string, currency: string, locale: string): string {
  const format = new Intl.NumberFormat(locale, { style: 'currency', currency, maximumFractionDigits: 20 });
  return format.format(units as DecimalText);
}
