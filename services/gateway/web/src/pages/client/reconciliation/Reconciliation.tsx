import '../invoices/invoice.css';
import './reconciliation.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import { Fragment, type ReactNode } from 'react';

import { documentQuery } from '../../../api/billing/invoices';
import { statementQuery, type Statement } from '../../../api/billing/reconciliation';
import { Problem } from '../../../api/problem';
import { Missing } from '../../../app/routes/Missing';
import { useLanguage } from '../../../app/shell/Language';
import { useTitle } from '../../../app/title';
import { dateOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Pending } from './Pending';
import { RowEntries } from './RowEntries';
import { findRow, isTimed } from './rows';
import { OtherLines, PriceSection, RowLink } from './Sections';
import { useRowText } from './useRowText';

/** From a month's report to its invoice: the report's totals, the way to each price's lines, the contacts of one row. */
export function Reconciliation(): ReactNode {
  const t = useText();
  const formats = useFormats();
  const { language } = useLanguage();
  const { company, month } = useParams({ from: '/$company/invoices/$month/reconciliation' });
  const search = useSearch({ from: '/$company/invoices/$month/reconciliation' });
  const read = useQuery(statementQuery(company, month, language));
  const title = t('reconciliation.title', { month: formats.month(month) });
  useTitle(title);
  const statement = read.data;
  if (!statement && read.error instanceof Problem && read.error.status === 404) return <Missing />;
  const opened = statement && findRow(statement, search.row);
  return (
    <main id="main" className="bill-page reconciliation">
      <section className="bill issued">
        <h1>{title}</h1>
        <Late of={read} />
        {read.isPending && <Pending />}
        {statement && <Summary company={company} statement={statement} />}
      </section>
      {statement && (
        <div className="items">
          {statement.sections.map((it) => (
            <PriceSection key={it.rows[0]?.row} statement={statement} section={it} opened={search.row} />
          ))}
          <OtherLines statement={statement} />
        </div>
      )}
      {statement && opened && <RowEntries key={opened.row.row} {...{ company, statement, month }} {...opened} />}
    </main>
  );
}

function Summary({ company, statement }: { company: string; statement: Statement }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  const text = useRowText();
  const { month, invoiceId, currency } = statement;
  const invoice = useQuery(documentQuery(company, invoiceId, useLanguage().language)).data;
  const count = Number(statement.unexplainedCount);
  const first = dateOf(`${month}-01`);
  const days = { from: first?.toString(), to: first?.add({ months: 1 }).subtract({ days: 1 }).toString() };
  return (
    <>
      {currency && <p className="sum">{money(statement.netMicros, currency)}</p>}
      <p className="quiet">
        {invoice && `${invoice.number}, `}
        {t(invoiceId ? 'reconciliation.issued' : 'invoice.soFar')}
      </p>
      <p className={count > 0 ? 'outcome missed' : 'outcome'}>{t('reconciliation.outcome', { count })}</p>
      <h2>{t('reconciliation.report')}</h2>
      <dl className="sums">
        {statement.report.map((row) => (
          <Fragment key={row.row}>
            <dt>
              <RowLink row={row}>{text.label(row)}</RowLink>
            </dt>
            <dd>{text.quantity(row, isTimed(row))}</dd>
          </Fragment>
        ))}
      </dl>
      <p className="small quiet">{t('reconciliation.about')}</p>
      <p className="foot">
        <Link to="/$company/reports" params={{ company }} search={days}>
          {t('reconciliation.toReport')}
        </Link>
        {' · '}
        <Link to="/$company/invoices/$month" params={{ company, month: invoiceId || month }}>
          {t('reconciliation.toInvoice')}
        </Link>
      </p>
    </>
  );
}
