import './billing.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { overviewQuery } from '../../api/billing/billing';
import type { Dispute } from '../../api/billing/disputes';
import type { Issued } from '../../api/billing/invoices';
import { useNames } from '../../api/names';
import { useClientFilter } from '../../app/client';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { compareNames } from '../../format/text';
import { dayOf } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { isCredit, stands } from '../../report/billing/bill';
import { useDocumentText } from '../../report/billing/useDocumentText';
import { CancelInvoice, CreditInvoice, IssueInvoice, MarkPaid } from './InvoiceActions';

/** The open disputes and one month's invoices of all clients, or of the chosen one. */
export function Billing(): ReactNode {
  const t = useText();
  useTitle(t('nav.billing'));
  const name = useNames();
  const { zone, money, month: monthName } = useFormats();
  const { timeZone } = useSession();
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
  const read = useQuery(overviewQuery(month));
  const client = useClientFilter();
  const overview =
    read.data && client
      ? {
          ...read.data,
          // These are sums over all clients.
          receivables: [],
          openDisputes: read.data.openDisputes.filter((it) => it.companyId === client),
          invoices: read.data.invoices.filter((it) => it.companyId === client),
          uninvoicedCompanyIds: read.data.uninvoicedCompanyIds.filter((it) => it === client),
        }
      : read.data;
  // Until the chosen month is there, the page must not offer to issue the invoices of the previous one.
  const ofMonth = overview?.month === month ? overview : undefined;
  const unissued = ofMonth?.uninvoicedCompanyIds.toSorted((one, other) => compareNames(name(one), name(other))) ?? [];
  return (
    <main id="main" className="page billing">
      <h1>{t('nav.billing')}</h1>
      <Late of={read} />
      {overview?.receivables.map(({ currency, outstandingMicros, overdueMicros }) => (
        <p key={currency} className="lead">
          {t('billing.outstanding', { amount: money(outstandingMicros, currency) })}{' '}
          {overdueMicros !== '0' && (
            <b className="missed">{t('billing.overdue', { amount: money(overdueMicros, currency) })}</b>
          )}
        </p>
      ))}
      <section>
        <h2>{t('billing.disputes')}</h2>
        {overview && overview.openDisputes.length > 0 && <Disputes of={overview.openDisputes} />}
        {overview?.openDisputes.length === 0 && <p className="quiet">{t('billing.noDisputes')}</p>}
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
        {ofMonth && ofMonth.invoices.length > 0 && <Documents of={ofMonth.invoices} />}
        {ofMonth?.invoices.length === 0 && <p className="quiet">{t('billing.noInvoices')}</p>}
      </section>
      {unissued.length > 0 && (
        <section aria-label={t('billing.unissued')}>
          <h2>{t('billing.unissued')}</h2>
          <ul className="unissued">
            {unissued.map((companyId) => (
              <li key={`${companyId} ${month}`} className="heading">
                <Link to="/$company/invoices/$month" params={{ company: companyId, month }} className="token">
                  {name(companyId)}
                </Link>
                <IssueInvoice company={companyId} companyName={name(companyId)} month={month} />
              </li>
            ))}
          </ul>
        </section>
      )}
    </main>
  );
}

function Disputes({ of }: { of: Dispute[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { dayTime, money } = useFormats();
  const columns: Column<Dispute>[] = [
    { id: 'client', title: t('shell.client'), cell: (it) => name(it.companyId) },
    { id: 'opened', title: t('billing.opened'), cell: (it) => dayTime(it.openedAtMs), wide: true },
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
      cell: (it) => money(it.claimedMicros, it.currency),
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
      {
        id: 'state',
        title: t('agents.state'),
        cell: (it) => <span className={it.overdue ? 'missed' : ''}>{text.state(it)}</span>,
        wide: true,
      },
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
              <MarkPaid of={it} />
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
