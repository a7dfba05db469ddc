/** Quantity × price of an invoice line, in the reader's language. The server names and explains the line. */

import { useMemo } from 'react';

import type { InvoiceLine } from '../../api/queries';
import { unitPrice } from '../../format/money';
import { useFormats, useText } from '../../i18n/text';
import { millisOf, timeOf, type Time } from './quantity';

export function useLineText(currency: string) {
  const t = useText();
  const { locale, exactNumber } = useFormats();
  return useMemo(() => {
    const time = (ms: bigint, perSeconds: string) => {
      const parts = Object.entries(timeOf(ms, perSeconds)).map(([unit, count]) =>
        t(`unit.${unit as keyof Time}`, { count: exactNumber(count) }),
      );
      const text = parts.join(' ');
      return ms >= 0n ? text : parts.length > 1 ? `−(${text})` : `−${text}`;
    };
    const timePrice = (price: string, perSeconds: string) => {
      if (perSeconds === '60') return t('line.perMinute', { price });
      if (perSeconds === '3600') return t('line.perHour', { price });
      return t('line.per', { price, per: t('unit.second', { count: exactNumber(perSeconds) }) });
    };
    const price = (line: InvoiceLine) => unitPrice(line.unitPrice, currency, locale);
    /** A time at the price of a line that charges time. */
    const timeFormula = (line: InvoiceLine, ms: bigint) =>
      `${time(ms, line.pricePer)} × ${timePrice(price(line), line.pricePer)}`;
    const formula = (line: InvoiceLine) => {
      if (line.unit === 'LINE_UNIT_SECOND') return timeFormula(line, millisOf(line.quantity));
      if (line.unit === 'LINE_UNIT_PERCENT') return `${exactNumber(line.quantity, 'percent')} × ${price(line)}`;
      const unit = line.unit === 'LINE_UNIT_DAY' ? 'day' : undefined;
      const per = exactNumber(line.pricePer, unit);
      const each = line.pricePer === '1' ? price(line) : t('line.per', { price: price(line), per });
      return `${exactNumber(line.quantity, unit)} × ${each}`;
    };
    return { time, timePrice, timeFormula, formula };
  }, [t, locale, exactNumber, currency]);
}
