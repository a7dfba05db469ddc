import './invoice.css';
import '../overview/overview.css';

import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { documentsQuery, type Issued } from '../../../api/billing/invoices';
import { absent } from '../../../api/problem';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { isCredit } from '../../../report/billing/bill';
import { useDocumentText } from '../../../report/billing/useDocumentText';
import { Downloads } from './Downloads';
import { LastMonth } from './LastMonth';
import { InvoiceSoFar } from '../overview/InvoiceSoFar';

/** What was issued, and beside it what the months without an invoice cost so far. */
export function Invoices(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/invoices' });
  useTitle(t('nav.invoices'));
  const read = useQuery(documentsQuery(company));
  const columns = useColumns(company);
  // Where nothing is issued yet, the running month is all there is.
  if (absent(read.error))
    return <Navigate to="/$company/invoices/$month" params={{ company, month: 'running' }} replace />;
  return (
    <div className="split">
      <main id="main" className="page">
        <h1>{t('nav.invoices')}</h1>
        <Late of={read} />
        {read.data?.length === 0 && <p className="lead quiet">{t('invoices.none')}</p>}
        {read.data && read.data.length > 0 && (
          <DataTable label={t('nav.invoices')} columns={columns} rows={read.data} id={(it) => it.invoiceId} />
        )}
      </main>
      <aside className="now" aria-label={t('invoices.running')}>
        <InvoiceSoFar company={company} />
        {read.data && <LastMonth company={company} documents={read.data} />}
      </aside>
    </div>
  );
}

function useColumns(company: string): Column<Issued>[] {
  const t = useText();
  const { money, calendarDay } = useFormats();
  const text = useDocumentText();
  return useMemo(() => {
    const sum = (id: 'net' | 'tax' | 'total', of: (it: Issued) => string, wide = true): Column<Issued> => ({
      id,
      title: t(`invoices.${id}`),
      // A credit note's amounts are positive, and go the other way.
      cell: (it) => {
        const amount = money(`${isCredit(it) ? '-' : ''}${of(it)}`, it.currency);
        return id === 'total' ? <b>{amount}</b> : amount;
      },
      figure: true,
      wide,
      minor: wide,
    });
    return [
      {
        id: 'number',
        title: t('invoices.number'),
        cell: (it) => (
          <Link
            to="/$company/invoices/$month"
            params={{ company, month: it.invoiceId }}
            data-row=""
            className="unbroken"
          >
            {it.number}
          </Link>
        ),
      },
      { id: 'month', title: t('invoices.what'), cell: (it) => text.title(it) },
      { id: 'issued', title: t('invoices.issued'), cell: (it) => calendarDay(it.issuedOn), wide: true, minor: true },
      { id: 'state', title: t('term.state'), cell: (it) => <State of={it} />, wide: true },
      sum('net', (it) => it.netMicros),
      sum('tax', (it) => it.taxMicros),
      sum('total', (it) => it.totalMicros, false),
      { id: 'files', title: t('invoices.files'), cell: (it) => <Downloads company={company} of={it} />, wide: true },
    ];
  }, [t, money, calendarDay, text, company]);
}

function State({ of }: { of: Issued }): ReactNode {
  const text = useDocumentText();
  const tone = of.state === 'INVOICE_STATE_CANCELLED' || of.overdue ? 'lost' : 'kept';
  return isCredit(of) ? text.state(of) : <span className={`outcome ${tone}`}>{text.state(of)}</span>;
}
