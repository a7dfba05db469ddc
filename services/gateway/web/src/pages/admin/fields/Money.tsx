import { useState, type ReactNode } from 'react';

import { readAmount } from '../../../format/typed';
import { useFormats, useText } from '../../../i18n/text';
import { textOf, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import { DraftInput, Labelled, Options, type FieldProps } from './Fields';
import { useBound, usePlace } from './scope';

/** An amount in the JSON of a definition. */
export const AMOUNT = /("(?:price|amount|flat|monthly_minimum)":"[^ "]* )([A-Z]{3})/g;

export const currencyOf = ({ value }: Item) => [...JSON.stringify(value).matchAll(AMOUNT)][0]?.[2] ?? 'EUR';

interface MoneyProps extends FieldProps {
  per?: string[];
  /** For a definition without a currency of its own: the user chooses one, beginning with this. */
  proposedCurrency?: string;
}

/** An amount in the currency of its definition. It stays a text, so that no digit is lost. */
export function MoneyField({ per, proposedCurrency, ...props }: MoneyProps): ReactNode {
  const t = useText();
  const { mark } = useFormats();
  const { option } = useWords();
  const bound = useBound(props.k);
  const { item } = usePlace();
  // An empty field has no value that could hold the currency.
  const [chosen, setChosen] = useState<string>();
  const usual = chosen ?? proposedCurrency ?? currencyOf(item);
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
  const choose = (next: string) => {
    setChosen(next);
    if (amount) bound.set(`${amount} ${next} ${unit}`.trimEnd());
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
          {proposedCurrency ? (
            <select
              aria-label={t('settings.currency')}
              value={currency}
              onChange={({ target }) => choose(target.value)}
            >
              <Options
                of={[...new Set([currency, ...Intl.supportedValuesOf('currency')])].toSorted().map((it) => [it, it])}
              />
            </select>
          ) : (
            <span className="quiet">{currency}</span>
          )}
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
