import './billing.css';

import { useQueries } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { disputesQuery, type Dispute } from '../../api/billing/disputes';
import { documentsQuery, type Issued } from '../../api/billing/invoices';
import { useNames } from '../../api/names';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { dayOf } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late, type Read } from '../../parts/Late';
import { isCredit } from '../../report/billing/bill';
import { useDocumentText } from '../../report/billing/useDocumentText';
import { CancelInvoice, CreditInvoice, IssueInvoice } from './InvoiceActions';

const stands = (it: Issued) => !isCredit(it) && it.state !== 'INVOICE_STATE_CANCELLED';

/** The open disputes and one month's invoices of all clients. */
export function Billing(): ReactNode {
  const t = useText();
  useTitle(t('nav.billing'));
  const { zone, month: monthName } = useFormats();
  const { companies, timeZone } = useSession();
  const search = useSearch({ from: '/administrator/admin/billing' });
  const navigate = useNavigate({ from: '/admin/billing' });
  const today = dayOf(useNow(60_000), timeZone || zone);
  const months = Array.from({ length: 24 }, (_, index) =>
    today
      .subtract({ months: index + 1 })
      .toString()
      .slice(0, 7),
  );
  const month = /^\d{4}-(0[1-9]|1[0-2])$/.test(search.month ?? '') ? (search.month ?? '') : (months[0] ?? '');
  const documents = useQueries({ queries: companies.map((it) => documentsQuery(it.companyId)) });
  const disputes = useQueries({ queries: companies.map((it) => disputesQuery(it.companyId)) });
  const all = documents.flatMap((it) => it.data ?? []);
  const ofMonth = all.filter((it) => it.month === month);
  const open = disputes.flatMap((it) => it.data ?? []).filter((it) => it.state === 'DISPUTE_STATE_OPEN');
  const unissued = companies.filter(
    ({ companyId }, index) => documents[index]?.data && !ofMonth.some((it) => it.companyId === companyId && stands(it)),
  );
  return (
    <main id="main" className="page billing">
      <h1>{t('nav.billing')}</h1>
      <section>
        <h2>{t('billing.disputes')}</h2>
        <Unread of={disputes} />
        {open.length > 0 && <Disputes of={open} invoices={all} />}
        {open.length === 0 && disputes.every((it) => it.isSuccess) && (
          <p className="quiet">{t('billing.noDisputes')}</p>
        )}
      </section>
      <section>
        <div className="heading">
          <h2>{t('billing.invoices', { month: monthName(month) })}</h2>
          <select
            aria-label={t('billing.month')}
            value={month}
            onChange={(event) =>
              void navigate({ search: (old) => ({ ...old, month: event.target.value }), replace: true })
            }
          >
            {[...new Set([...months, month])].map((it) => (
              <option key={it} value={it}>
                {monthName(it)}
              </option>
            ))}
          </select>
        </div>
        <Unread of={documents} />
        {ofMonth.length > 0 && <Documents of={ofMonth} />}
        {ofMonth.length === 0 && documents.every((it) => it.isSuccess) && (
          <p className="quiet">{t('billing.noInvoices')}</p>
        )}
      </section>
      {unissued.length > 0 && (
        <section aria-label={t('billing.unissued')}>
          <h2>{t('billing.unissued')}</h2>
          <ul className="unissued">
            {unissued.map(({ companyId, companyName }) => (
              <li key={`${companyId} ${month}`} className="heading">
                <Link to="/$company/invoices/$month" params={{ company: companyId, month }} className="token">
                  {companyName}
                </Link>
                <IssueInvoice company={companyId} companyName={companyName} month={month} />
              </li>
            ))}
          </ul>
        </section>
      )}
    </main>
  );
}

/** Names the clients whose lists could not be read; `of` has one entry for each client of the session. */
function Unread({ of }: { of: Read[] }): ReactNode {
  const t = useText();
  const { companies } = useSession();
  const failed = of.find((it) => it.error);
  if (!failed) return null;
  const clients = companies.filter((_, index) => of[index]?.error).map((it) => it.companyName);
  return (
    <>
      <Late of={failed} />
      <p className="late token">{t('billing.unread', { clients: clients.join(', ') })}</p>
    </>
  );
}

function Disputes({ of, invoices }: { of: Dispute[]; invoices: Issued[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { dayTime, money } = useFormats();
  const invoiceOf = (dispute: Dispute) => invoices.find((it) => it.invoiceId === dispute.invoiceId);
  const columns: Column<Dispute>[] = [
    { id: 'client', title: t('shell.client'), cell: (it) => name(it.companyId) },
    { id: 'opened', title: t('billing.opened'), cell: (it) => dayTime(it.openedAtMs), wide: true },
    { id: 'invoice', title: t('billing.number'), cell: (it) => invoiceOf(it)?.number ?? '–', wide: true },
    {
      id: 'claim',
      title: t('billing.claim'),
      cell: (it) => (
        <Link
          to="/$company/disputes/$dispute"
          params={{ company: it.companyId, dispute: it.disputeId }}
          className="token"
        >
          {it.claim}
        </Link>
      ),
    },
    {
      id: 'claimed',
      title: t('billing.claimed'),
      cell: (it) => {
        const currency = invoiceOf(it)?.currency;
        return currency ? money(it.claimedMicros, currency) : '–';
      },
      figure: true,
    },
  ];
  const oldestFirst = of.toSorted((one, other) => Number(one.openedAtMs) - Number(other.openedAtMs));
  return <DataTable label={t('billing.disputes')} columns={columns} rows={oldestFirst} id={(it) => it.disputeId} />;
}

function Documents({ of }: { of: Issued[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { calendarDay, money } = useFormats();
  const text = useDocumentText();
  const columns = useMemo(
    (): Column<Issued>[] => [
      {
        id: 'number',
        title: t('billing.number'),
        cell: (it) => (
          <Link to="/$company/invoices/$month" params={{ company: it.companyId, month: it.invoiceId }} data-row="">
            {it.number}
          </Link>
        ),
        by: (it) => it.number,
      },
      {
        id: 'client',
        title: t('shell.client'),
        cell: (it) => name(it.companyId),
        by: (it) => name(it.companyId),
        wide: true,
      },
      { id: 'due', title: t('billing.due'), cell: (it) => calendarDay(it.dueOn), by: (it) => it.dueOn, wide: true },
      { id: 'state', title: t('agents.state'), cell: text.state, wide: true },
      {
        id: 'total',
        title: t('billing.total'),
        cell: (it) => money(String(BigInt(it.totalMicros) * (isCredit(it) ? -1n : 1n)), it.currency),
        figure: true,
      },
      {
        id: 'actions',
        title: t('billing.actions'),
        cell: (it) =>
          stands(it) && (
            <div className="acts">
              <CreditInvoice of={it} />
              <CancelInvoice of={it} />
            </div>
          ),
        figure: true,
      },
    ],
    [t, name, calendarDay, money, text],
  );
  return <DataTable label={t('billing.documents')} columns={columns} rows={of} id={(it) => it.invoiceId} />;
}
