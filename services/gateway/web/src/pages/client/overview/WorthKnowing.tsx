import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { disputesQuery, type Dispute } from '../../../api/billing/disputes';
import { documentsQuery, type Issued } from '../../../api/billing/invoices';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { stands } from '../../../report/billing/bill';
import { isOpen, useDisputeText } from '../../../report/billing/useDisputeText';

/** An answer is news for this long. */
const NEWS_MS = 30 * 86_400_000;
const DISPUTES_MAX = 3;

/** The newest invoice, and what became of disputes. Hidden while there is neither. */
export default function WorthKnowing({ company }: { company: string }): ReactNode {
  const t = useText();
  const issued = useQuery(documentsQuery(company));
  const documents = issued.data ?? [];
  const disputes = useQuery(disputesQuery(company));
  const invoice = documents.find(stands);
  const fresh = (it: Dispute) => isOpen(it) || Number(it.closedAtMs) > disputes.dataUpdatedAt - NEWS_MS;
  const news = disputes.data?.filter(fresh).slice(0, DISPUTES_MAX) ?? [];
  const failed = [issued, disputes].find((it) => it.error);
  if (!invoice && news.length === 0 && !failed) return null;
  return (
    <section>
      <h2>{t('news.title')}</h2>
      <ul className="notes">
        {invoice && <Newest company={company} of={invoice} />}
        {news.map((it) => (
          <Objection key={it.disputeId} company={company} of={it} />
        ))}
      </ul>
      {failed && <Late of={failed} />}
    </section>
  );
}

function Newest({ company, of }: { company: string; of: Issued }): ReactNode {
  const t = useText();
  const { money, month, calendarDay } = useFormats();
  const values = { amount: money(of.totalMicros, of.currency), due: calendarDay(of.dueOn) };
  return (
    <li>
      <b>{t('news.invoice', { month: month(of.month) })}</b>
      <br />
      <span className="quiet">{t(of.dueOn && !of.paidOn ? 'news.due' : 'news.amount', values)}</span>{' '}
      <Link to="/$company/invoices/$month" params={{ company, month: of.invoiceId }}>
        {t('news.see')}
      </Link>
    </li>
  );
}

function Objection({ company, of }: { company: string; of: Dispute }): ReactNode {
  const t = useText();
  const text = useDisputeText();
  return (
    <li>
      <b>{text(of)}</b>
      <br />
      <span className="quiet">
        {t(isOpen(of) ? 'dispute.noAnswer' : of.answer ? 'news.answered' : 'dispute.withoutAnswer')}
      </span>{' '}
      <Link to="/$company/disputes/$dispute" params={{ company, dispute: of.disputeId }}>
        {t('news.dispute')}
      </Link>
    </li>
  );
}
