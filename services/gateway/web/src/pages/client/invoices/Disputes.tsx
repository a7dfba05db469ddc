import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { disputesQuery, type Dispute } from '../../../api/billing/disputes';
import { documentsQuery, type Issued } from '../../../api/billing/invoices';
import { absent } from '../../../api/problem';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { Text, useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { isOpen, useDisputeText } from '../../../report/billing/useDisputeText';

/** What the client objected to, the open ones first. */
export function Disputes(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/disputes' });
  useTitle(t('nav.disputes'));
  const read = useQuery(disputesQuery(company));
  const documents = useQuery(documentsQuery(company));
  const columns = useColumns(company, documents.data);
  if (absent(read.error)) return <Missing />;
  const open = read.data?.filter(isOpen).length ?? 0;
  return (
    <main id="main" className="page">
      <h1>{read.data && read.data.length > 0 ? t('disputes.title', { count: open }) : t('nav.disputes')}</h1>
      <Late of={read.error ? read : documents} />
      {read.data?.length === 0 && (
        <p className="lead quiet">
          <Text
            id="disputes.none"
            values={{
              invoices: (
                <Link to="/$company/invoices" params={{ company }}>
                  {t('disputes.invoices')}
                </Link>
              ),
            }}
          />
        </p>
      )}
      {read.data && read.data.length > 0 && (
        <DataTable label={t('nav.disputes')} columns={columns} rows={read.data} id={(it) => it.disputeId} />
      )}
    </main>
  );
}

function useColumns(company: string, documents: Issued[] | undefined): Column<Dispute>[] {
  const t = useText();
  const { date, month } = useFormats();
  const text = useDisputeText();
  return useMemo(() => {
    const invoices = new Map(documents?.map((it) => [it.invoiceId, it]));
    return [
      {
        id: 'opened',
        title: t('disputes.opened'),
        cell: (it) => (
          <Link to="/$company/disputes/$dispute" params={{ company, dispute: it.disputeId }} data-row="">
            {date(it.openedAtMs)}
          </Link>
        ),
      },
      {
        id: 'state',
        title: t('term.state'),
        cell: (it) => <span className={`outcome ${isOpen(it) ? 'live' : 'kept'}`}>{text(it)}</span>,
      },
      { id: 'claim', title: t('disputes.claim'), cell: (it) => <span className="brief">{it.claim}</span>, wide: true },
      {
        id: 'invoice',
        title: t('disputes.invoice'),
        cell: (it) =>
          it.month ? t('dispute.running', { month: month(it.month) }) : (invoices.get(it.invoiceId)?.number ?? '–'),
        wide: true,
      },
    ];
  }, [t, date, month, text, documents, company]);
}
