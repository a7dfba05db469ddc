import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Issued } from '../../../api/billing/invoices';
import type { InvoiceLine } from '../../../api/queries';
import { useFormats, useText } from '../../../i18n/text';
import { RecordedItems } from './RecordedItems';

/** What a line of a credit note gives back: one contact, or an amount of a line of the invoice. */
export function CreditedLine({ company, note, line }: { company: string; note: Issued; line: InvoiceLine }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  const items = note.creditedItems;
  const amount = money(line.amountMicros, note.currency);
  return (
    <section className="items">
      <h2>{line.name}</h2>
      <p>{t(items.length > 0 ? 'credit.ofContact' : 'credit.ofLine', { amount })}</p>
      {items.length > 0 && <RecordedItems company={company} label={line.name} items={items} currency={note.currency} />}
      <p>
        {note.disputeId ? (
          <Link to="/$company/disputes/$dispute" params={{ company, dispute: note.disputeId }}>
            {t('credit.dispute')}
          </Link>
        ) : (
          <Link
            to="/$company/invoices/$month"
            params={{ company, month: note.correctsInvoiceId }}
            search={{ line: line.lineId }}
          >
            {t('credit.line')}
          </Link>
        )}
      </p>
    </section>
  );
}
