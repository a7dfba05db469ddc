import { useMemo } from 'react';

import type { Issued, VatSum } from '../../api/billing/invoices';
import { useFormats, useText } from '../../i18n/text';
import { isCredit } from './bill';

const TAXES: Record<string, 'vat.standard' | 'vat.zero' | 'vat.exempt' | 'vat.reverse' | 'vat.export' | 'vat.outside'> =
  {
    S: 'vat.standard',
    Z: 'vat.zero',
    E: 'vat.exempt',
    AE: 'vat.reverse',
    G: 'vat.export',
    O: 'vat.outside',
  };

/** Issued documents in the reader's words. */
export function useDocumentText() {
  const t = useText();
  const { calendarDay, money, month, shortPercent } = useFormats();
  return useMemo(
    () => ({
      title: (of: Issued) => t(isCredit(of) ? 'document.credit' : 'invoice.title', { month: month(of.month) }),
      state: (of: Issued) => {
        if (isCredit(of)) return t('document.isCredit');
        const overpaid =
          of.overpaidMicros !== '0' && t('document.overpaid', { amount: money(of.overpaidMicros, of.currency) });
        if (of.state === 'INVOICE_STATE_CANCELLED')
          return [t('document.cancelled'), overpaid].filter(Boolean).join(', ');
        const parts = [
          of.paidOn && t('document.paid', { day: calendarDay(of.paidOn) }),
          of.paidOn &&
            of.outstandingMicros !== '0' &&
            t('document.outstanding', { amount: money(of.outstandingMicros, of.currency) }),
          overpaid,
          of.overdue && t('document.overdue'),
          of.state === 'INVOICE_STATE_PARTLY_CREDITED' &&
            t('document.partly', { amount: money(of.creditedMicros, of.currency) }),
        ];
        return parts.filter(Boolean).join(', ') || t('document.stands');
      },
      tax: (of: VatSum) =>
        t(TAXES[of.category] ?? 'vat.standard', { rate: shortPercent(of.rateMilliPercent / 100_000) }),
    }),
    [t, calendarDay, money, month, shortPercent],
  );
}
