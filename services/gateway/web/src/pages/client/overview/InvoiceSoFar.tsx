import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { invoiceQuery } from '../../../api/queries';
import { useLanguage } from '../../../app/shell/Language';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { undecided } from '../../../report/billing/bill';

/** What the running month costs, line by line. */
export function InvoiceSoFar({ company }: { company: string }): ReactNode {
  const t = useText();
  const { month, money } = useFormats();
  const read = useQuery(invoiceQuery(company, '', useLanguage().language));
  const invoice = read.data;
  const to = { to: '/$company/invoices/$month', params: { company, month: invoice?.month ?? 'running' } } as const;
  return (
    <section>
      <h2>{invoice ? t('invoice.title', { month: month(invoice.month) }) : t('nav.invoices')}</h2>
      {invoice && (
        <>
          <p className="sum">{money(invoice.totalMicros, invoice.currency)}</p>
          <p className="quiet">{invoice.lines.length > 0 ? t('invoice.soFar') : t('invoice.nothing')}</p>
          <ul className="lines">
            {invoice.lines.map((line) => (
              <li key={line.lineId}>
                <span>{line.name}</span>
                <Link {...to} search={{ line: line.lineId }} className="n money">
                  {undecided(line) ? t('line.undecided') : money(line.amountMicros, invoice.currency)}
                </Link>
              </li>
            ))}
          </ul>
          <p>
            <Link {...to}>{t('invoice.seconds')}</Link>
          </p>
        </>
      )}
      <Late of={read} />
    </section>
  );
}
