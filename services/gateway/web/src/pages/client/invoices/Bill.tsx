import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { Late, type Read } from '../../../parts/Late';
import { LiveAge } from '../../../parts/LiveAge';
import { isCredit, undecided, type Bill as Shown } from '../../../report/billing/bill';
import { useLineText } from '../../../report/billing/lineText';
import { useDocumentText } from '../../../report/billing/useDocumentText';
import { Downloads, RunningDownload } from './Downloads';

interface Props {
  company: string;
  bill: Shown | null;
  read: Read;
  /** The line whose items are shown. */
  line: string | undefined;
}

/** The invoice line by line: as it was issued, or as it stands. */
export function Bill({ company, bill, read, line }: Props): ReactNode {
  const t = useText();
  const { month, money } = useFormats();
  const text = useLineText(bill?.currency ?? '');
  const document = useDocumentText();
  if (!bill) {
    return (
      <section className="bill">
        <h1>{t('nav.invoices')}</h1>
        <Late of={read} />
      </section>
    );
  }
  const { issued, currency } = bill;
  const total = !issued
    ? 'invoice.totalNow'
    : isCredit(issued)
      ? 'invoice.totalCredited'
      : issued.paidOn
        ? 'invoice.totalPaid'
        : 'invoice.total';
  return (
    <section className={issued ? 'bill issued' : 'bill'}>
      <h1>{issued ? document.title(issued) : t('invoice.title', { month: month(bill.month) })}</h1>
      <p className="sum">{money(issued ? bill.totalMicros : bill.netMicros, currency)}</p>
      {issued ? (
        <Particulars company={company} bill={bill} />
      ) : (
        <p className="quiet">
          {bill.lines.length > 0 ? t('invoice.soFar') : t('invoice.nothing')} <LiveAge at={read.dataUpdatedAt} />
        </p>
      )}
      <Late of={read} />
      <ul className="lines">
        {bill.lines.map((it) => (
          <li key={it.lineId} aria-current={it.lineId === line || undefined}>
            <Link to="." search={(old) => ({ ...old, line: it.lineId, item: undefined })}>
              <span>{it.name}</span>
              <span className="money">{undecided(it) ? t('line.undecided') : money(it.amountMicros, currency)}</span>
            </Link>
            {!undecided(it) && <p className="small quiet formula">{text.formula(it)}</p>}
            {it.explanation && it.kind !== 'INVOICE_LINE_KIND_TIME' && <p className="small quiet">{it.explanation}</p>}
          </li>
        ))}
      </ul>
      <dl className="sums">
        <dt className={bill.totalMicros ? '' : 'total'}>{t('invoice.beforeTax')}</dt>
        <dd className={bill.totalMicros ? '' : 'total'}>{money(bill.netMicros, currency)}</dd>
        {bill.vat.map((it) => (
          <Tax
            key={`${it.category}${it.rateMilliPercent}`}
            word={document.tax(it)}
            amount={money(it.taxMicros, currency)}
          />
        ))}
        {bill.totalMicros && (
          <>
            <dt className="total">{t(total)}</dt>
            <dd className="total">{money(bill.totalMicros, currency)}</dd>
          </>
        )}
      </dl>
      {!issued && bill.lines.length > 0 && <RunningDownload company={company} month={bill.month} />}
      {issued ? (
        <Downloads company={company} of={issued} translation />
      ) : (
        <p className="small quiet">{t('invoice.later')}</p>
      )}
      <p className="foot">
        {!issued?.correctsInvoiceId && (
          <>
            <Link to="/$company/invoices/$month/reconciliation" params={{ company, month: bill.month }}>
              {t('reconciliation.link')}
            </Link>
            {' · '}
          </>
        )}
        <Link to="/$company/invoices" params={{ company }}>
          {t('invoice.all')}
        </Link>
        {' · '}
        <Link to="/$company/agreement" params={{ company }}>
          {t('nav.agreement')}
        </Link>
      </p>
    </section>
  );
}

function Tax({ word, amount }: { word: string; amount: string }): ReactNode {
  return (
    <>
      <dt>{word}</dt>
      <dd>{amount}</dd>
    </>
  );
}

/** Number, days, and what has become of an issued document. */
function Particulars({ company, bill }: { company: string; bill: Shown }): ReactNode {
  const t = useText();
  const { calendarDay } = useFormats();
  const document = useDocumentText();
  const { issued } = bill;
  if (!issued) return null;
  const days = { number: issued.number, issued: calendarDay(issued.issuedOn), due: calendarDay(issued.dueOn) };
  const related = (id: string, title: string) =>
    id && (
      <p>
        <Link to="/$company/invoices/$month" params={{ company, month: id }}>
          {title}
        </Link>
      </p>
    );
  return (
    <>
      <p className="quiet">{t(issued.dueOn ? 'document.due' : 'document.issued', days)}</p>
      {(issued.state !== 'INVOICE_STATE_ISSUED' || issued.paidOn || issued.overdue) && <p>{document.state(issued)}</p>}
      {issued.reason && <p className="quiet">{issued.reason}</p>}
      {related(issued.correctsInvoiceId, t('document.corrects'))}
      {related(issued.replacesInvoiceId, t('document.replaces'))}
      {related(issued.replacementInvoiceId, t('document.replacement'))}
    </>
  );
}
