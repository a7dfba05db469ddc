import type { ReactNode } from 'react';

import { readPayment } from '../format/typed';
import { useText } from '../i18n/text';
import { Refusal } from './Why';

/** A sum of money that is typed, with either decimal mark. */
export function Amount(props: { name: string; title: string; currency: string; required?: boolean }): ReactNode {
  const { name, title, currency, required = false } = props;
  return (
    <label>
      {title}
      <span className="amount">
        <input name={name} inputMode="decimal" autoComplete="off" required={required} />
        <span aria-hidden="true">{currency}</span>
      </span>
    </label>
  );
}

/** Reads an `Amount` of a form in micro-units, or throws a `Refusal`; nothing typed is “0”. */
export function useAmountIn(currency: string): (fields: FormData, name: string) => string {
  const t = useText();
  return (fields, name) => {
    const text = String(fields.get(name) ?? '').trim();
    if (!text) return '0';
    const read = readPayment(text, currency);
    if ('problem' in read) throw new Refusal(t(`amount.${read.problem}`, { text, currency }));
    if (read.micros < 0n) throw new Refusal(t('amount.negative', { text }));
    return String(read.micros);
  };
}
