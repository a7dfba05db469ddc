import { useMemo } from 'react';
import { useIntl } from 'react-intl';

import type { Row, Section } from '../../../api/billing/reconciliation';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { exactDuration, sign } from './rows';

/** The rows of a reconciliation in the reader's language. A kind that the portal does not know keeps the server's words. */
export function useRowText() {
  const t = useText();
  const { messages } = useIntl();
  const { mark, number } = useFormats();
  return useMemo(() => {
    const known = (id: string, values?: Record<string, string>) =>
      id in messages ? t(id as MessageId, values) : undefined;
    const label = (row: Row, section?: Section) => {
      if (row.kind === 'counted' && section) {
        const pieces = section.source === 'report' && !section.timed;
        return known(`reconciliation.counted.${pieces ? 'handled' : section.source}`) ?? row.label;
      }
      if (row.kind === 'free') return known(`reconciliation.free.${row.detail}`) ?? row.label;
      const activity = known(`reconciliation.activity.${row.detail}`) ?? row.detail;
      return known(`reconciliation.row.${row.kind}`, { activity }) ?? row.label;
    };
    const quantity = (of: { durationMs: string; pieceCount: number }, timed: boolean, step = false) => {
      const value = timed ? Number(of.durationMs) : of.pieceCount;
      return sign(value, step) + (timed ? exactDuration(value, mark) : number(Math.abs(value)));
    };
    const title = ({ price, lines }: Section) =>
      (lines.length === 1 && lines[0]?.name) ||
      (known(`reconciliation.price.${price || 'none'}`) ?? price.charAt(0).toUpperCase() + price.slice(1));
    return { label, quantity, title };
  }, [t, messages, mark, number]);
}
