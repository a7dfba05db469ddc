import { Fragment, type ReactNode } from 'react';

import type { InvoiceLine, Item } from '../../api/queries';
import { preciseDuration } from '../../format/duration';
import { exact } from '../../format/money';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import { useActivityText } from './activities';
import { useLineText } from './lineText';
import { multiplies } from './quantity';
import { roundingMs, timed } from '../contacts/seconds';

const FREE: Record<string, MessageId> = {
  shared: 'cost.free.shared',
  before: 'cost.free.before',
  beyond: 'cost.free.beyond',
  short: 'cost.free.short',
  allowance: 'cost.free.allowance',
};

interface Props {
  item: Item;
  /** The lines of the item's month. */
  lines: InvoiceLine[];
  currency: string;
}

/** From the counted time to the amount of one item, step by step. */
export function Cost({ item, lines, currency }: Props): ReactNode {
  const t = useText();
  const { mark, exactMoney } = useFormats();
  const text = useLineText(currency);
  const activities = useActivityText();
  const lineOf = (id: string) => lines.find((it) => it.lineId === id);
  const line = lineOf(item.lineId);
  const signed = (ms: number) => `${ms < 0 ? '−' : '+'}${preciseDuration(Math.abs(ms), mark)}`;
  const steps: [string, string][] = [];
  if (timed(item, line)) {
    const what = activities(line?.details?.activities ?? []);
    steps.push([what ? t('cost.countedOf', { what }) : t('cost.counted'), preciseDuration(+item.measuredMs, mark)]);
    if (roundingMs(item) !== 0) steps.push([t('cost.rounding'), signed(roundingMs(item))]);
    for (const it of item.breakdown?.free ?? [])
      steps.push([t(FREE[it.reason] ?? 'cost.free'), signed(-it.durationMs)]);
    for (const it of item.breakdown?.parts.filter((part) => part.lineId !== item.lineId) ?? []) {
      const name = lineOf(it.lineId)?.name;
      steps.push([name ? t('cost.onLine', { name }) : t('cost.onOtherLine'), signed(-it.billedMs)]);
    }
  }
  return (
    <dl className="sums">
      {steps.map(([word, value]) => (
        <Fragment key={`${word} ${value}`}>
          <dt>{word}</dt>
          <dd>{value}</dd>
        </Fragment>
      ))}
      <dt className="total">
        {line && multiplies(item, line) ? text.timeFormula(line, BigInt(item.billedMs)) : t('cost.costs')}
      </dt>
      <dd className="total">{exactMoney(exact(item.exactAmount), currency, 6)}</dd>
    </dl>
  );
}
