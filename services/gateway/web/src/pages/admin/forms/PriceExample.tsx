import { useState, type ReactNode } from 'react';

import { duration, preciseDuration } from '../../../format/duration';
import { fraction, unitPrice } from '../../../format/money';
import { useFormats, useText } from '../../../i18n/text';
import { textOf, textsOf, type Fields } from '../changes/edits';
import { chargedMs, incrementsOf } from '../fields/increments';

/** Talk and hold of the sample calls, in milliseconds. */
const CALLS = [
  [188_700, 31_000],
  [30_000, 0],
  [120_000, 0],
  [361_100, 12_000],
] as const;

/** What one call costs at a time price, before allowances, bands and surcharges. */
export function PriceExample({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const { mark, exactMoney, locale } = useFormats();
  const [nth, setNth] = useState(0);
  const [talk, hold] = CALLS[nth % CALLS.length] ?? CALLS[0];
  const [, amount, currency = '', per] = /^(\d+(?:\.\d+)?) ([A-Z]{3}) per (minute|hour)$/.exec(textOf(of.price)) ?? [];
  if (!amount || of.after || of.length_max) return null;
  const counts = (activity: string) => !of.counts || textsOf(of.counts).includes(activity);
  const charged = chargedMs(of, (counts('talk') ? talk : 0) + (counts('hold') ? hold : 0));
  const perMs = per === 'hour' ? 3_600_000 : 60_000;
  const { numerator, denominator } = fraction(amount);
  const cost = { numerator: numerator * 1_000_000n * BigInt(charged), denominator: denominator * BigInt(perMs) };
  const time = (ms: number) => (ms % 1000 === 0 ? duration(ms) : preciseDuration(ms, mark));
  return (
    <p className="whole small quiet">
      {t('setup.contract.example', { talk: time(talk), hold: time(hold), charged: time(charged) })}{' '}
      {t(per === 'hour' ? 'setup.contract.exampleHours' : 'setup.contract.exampleMinutes', {
        quantity: new Intl.NumberFormat(locale, { maximumFractionDigits: 4 }).format(charged / perMs),
        price: unitPrice(amount, currency, locale),
        cost: exactMoney(cost, currency),
      })}{' '}
      <button type="button" className="link small" onClick={() => setNth(nth + 1)}>
        {t('setup.contract.anotherCall')}
      </button>
    </p>
  );
}

/** Points out a first increment of 1 s before longer steps. It was the default once, and is seldom meant. */
export function FirstSecondNotice({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const [first, next] = incrementsOf(of);
  if (first !== 1000 || next <= first) return null;
  const times = [first, first + next, first + 2 * next].map((it) => duration(it)).join(', ');
  return <p className="whole small missed">{t('setup.contract.firstSecond', { times, step: duration(next) })}</p>;
}
