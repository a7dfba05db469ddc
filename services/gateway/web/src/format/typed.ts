/** Amounts as accountants write them. The rules are those of `crates/tables/src/amount.rs`, and both have the same test cases. */

const MINUS = /[-−–‒]/g;
const DOLLARS = 'USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP';
const SYMBOLS: Record<string, string> = {
  '€': 'EUR',
  EURO: 'EUR',
  '£': 'GBP',
  '₽': 'RUB',
  РУБ: 'RUB',
  Р: 'RUB',
  '₴': 'UAH',
  '₸': 'KZT',
  '₹': 'INR',
  ZŁ: 'PLN',
  KČ: 'CZK',
  FR: 'CHF',
  US$: 'USD',
  R$: 'BRL',
  $: DOLLARS,
  '¥': 'JPY CNY',
  KR: 'SEK NOK DKK ISK',
};

export type AmountProblem = 'unread' | 'ambiguous' | 'currency';
/** `decimal` has a point, no separators, and the places that were typed. */
export type TypedAmount = { decimal: string; micros: bigint } | { problem: AmountProblem };

const count = (text: string, signs: RegExp) => text.match(signs)?.length ?? 0;
const words = (side: string, signs: RegExp) => side.replace(MINUS, ' ').replace(signs, ' ').match(/\S+/g) ?? [];

/** Reads an amount in `currency`. A point or comma before exactly three digits is ambiguous unless it is `mark`. */
export function readAmount(text: string, currency: string, mark = ''): TypedAmount {
  const [, before = '', number, after = ''] = /^(\D*)(\d(?:.*\d)?)(\D*)$/.exec(text) ?? [];
  if (!number) return { problem: 'unread' };
  const brackets = count(before, /\(/g);
  const minuses = brackets + count(before + after, MINUS);
  if (/^[.,][-−–‒]/.test(after) || minuses + count(before, /\+/g) > 1) return { problem: 'ambiguous' };
  const symbols = [...words(before, /[(+]/g), ...words(after, /\)/g)];
  if (brackets !== count(after, /\)/g) || symbols.length > 1 || symbols.some((it) => /^[.,()+%]+$/.test(it))) {
    return { problem: 'unread' };
  }
  let [whole, fraction] = [number, ''];
  const [, head = '', last, tail = ''] = /^(.*)([.,])(.*)$/.exec(number) ?? [];
  if (last && !head.includes(last)) {
    if (/^[1-9]\d{0,2}$/.test(head) && tail.length === 3 && last !== mark) return { problem: 'ambiguous' };
    [whole, fraction] = [head, tail];
  }
  whole = whole.replace(/\s/g, ' ').replaceAll('’', "'");
  if (!/^(\d+|[1-9]\d{0,2}([.,' ])\d{3}(\2\d{3})*)$/.test(whole) || !/^\d{0,6}$/.test(fraction)) {
    return { problem: 'unread' };
  }
  const symbol = symbols.join('').replace(/\.+$/, '').toUpperCase();
  if (symbol && !(SYMBOLS[symbol] ?? symbol).split(' ').includes(currency)) return { problem: 'currency' };
  const signed = (minuses > 0 ? '-' : '') + whole.replace(/\D/g, '');
  const micros = BigInt(signed + fraction.padEnd(6, '0'));
  if (BigInt.asIntN(64, micros) !== micros) return { problem: 'unread' };
  return { decimal: fraction ? `${signed}.${fraction}` : signed, micros };
}

/** Reads an amount that is paid as it stands. In a currency with three decimals, a point is the decimal mark. */
export function readPayment(text: string, currency: string): TypedAmount {
  const places = new Intl.NumberFormat('en', { style: 'currency', currency }).resolvedOptions().maximumFractionDigits;
  return readAmount(text, currency, (places ?? 2) >= 3 ? '.' : '');
}
