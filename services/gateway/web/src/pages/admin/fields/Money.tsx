import type { ReactNode } from 'react';

import { readAmount } from '../../../format/typed';
import { useFormats, useText } from '../../../i18n/text';
import { textOf, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import { DraftInput, Labelled, Options, type FieldProps } from './Fields';
import { useBound, usePlace } from './scope';

/** An amount in the JSON of a definition. */
export const AMOUNT = /("(?:price|amount|flat|monthly_minimum)":"[^ "]* )([A-Z]{3})/g;

export const currencyOf = ({ value }: Item) => [...JSON.stringify(value).matchAll(AMOUNT)][0]?.[2] ?? 'EUR';

/** An amount in the currency of its definition. It stays a text, so that no digit is lost. */
export function MoneyField({ per, ...props }: FieldProps & { per?: string[] }): ReactNode {
  const t = useText();
  const { mark } = useFormats();
  const { option } = useWords();
  const bound = useBound(props.k);
  const usual = currencyOf(usePlace().item);
  const [amount = '', currency = usual, ...rest] = textOf(bound.value).split(' ');
  const unit = rest.join(' ') || (per?.[0] ?? '');
  const store = (number: string, of: string) =>
    bound.set(number || per ? `${number} ${currency} ${of}`.trimEnd() : undefined);
  // Text that is no amount is stored as one word, which the server refuses.
  const change = (text: string) => {
    // `1.` is on the way to `1.5`.
    const read = readAmount(text.replace(/(?<=\d)[.,]$/, ''), currency, mark);
    store(
      'problem' in read ? text.replaceAll(/\s/g, '\u00a0').replace(/^(\d+\.\d+)$/, '$1\u00a0') : read.decimal,
      unit,
    );
  };
  const plain = /^-?\d+(\.\d+)?$/.test(amount);
  const read = amount && !plain ? readAmount(amount, currency, mark) : undefined;
  const own = read && 'problem' in read && t(`amount.${read.problem}`, { text: amount.trim(), currency });
  return (
    <Labelled {...props} bound={own ? { ...bound, all: [own] } : bound}>
      {(control) => (
        <div className="with-unit">
          <DraftInput
            {...control}
            inputMode="decimal"
            value={plain ? amount.replace('.', mark) : amount}
            change={change}
          />
          <span className="quiet">{currency}</span>
          {per && (
            <select
              aria-label={t('setup.contract.per')}
              value={unit}
              onChange={({ target }) => store(amount, target.value)}
            >
              <Options of={[...new Set([...per, unit])].map((it) => [it, option(it.replace(' ', '_'))])} />
            </select>
          )}
        </div>
      )}
    </Labelled>
  );
}
