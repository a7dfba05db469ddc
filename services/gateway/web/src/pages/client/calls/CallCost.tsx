import { useQueries, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { lazy, Suspense, type ReactNode } from 'react';

import { invoiceQuery, itemsQuery, type Contact, type Fact, type Item } from '../../../api/queries';
import { useLanguage } from '../../../app/shell/Language';
import { Text, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Why } from '../../../parts/Why';
import { Cost } from '../../../report/billing/Cost';
import { billingMonths } from '../../../report/contacts/seconds';

const DisputeThis = lazy(() => import('../invoices/DisputeThis').then((it) => ({ default: it.DisputeThis })));

export interface Charges {
  /** The contact's items by month; absent until billing has answered for every month. */
  months: { month: string; items: Item[] }[] | undefined;
  error: unknown;
}

/** A contact's items, in each month that its work can be billed in. */
export function useCharges(company: string, contact: Contact | undefined, facts: Fact[]): Charges {
  const from = Number(contact?.arrivedAtMs);
  const to = Math.max(from, Number(contact?.endedAtMs), Number(facts.at(-1)?.occurredAtMs ?? 0));
  const months = contact ? billingMonths({ from, to }) : [];
  const reads = useQueries({
    queries: months.map((month) => itemsQuery(company, { month, contactId: contact?.contactId })),
  });
  const known = months.flatMap((month, index) => {
    const items = reads[index]?.data?.items;
    return items ? [{ month, items }] : [];
  });
  const complete = contact && known.length === months.length;
  return {
    months: complete ? known.filter((it) => it.items.length > 0) : undefined,
    error: reads.find((it) => it.error)?.error,
  };
}

/** What a contact costs. It says that there is no charge only when billing has said so. */
export function CallCost({ company, of, ended }: { company: string; of: Charges; ended: boolean }): ReactNode {
  const t = useText();
  return (
    <section>
      <h2>{t('call.cost')}</h2>
      {of.error ? (
        <p className="late" role="status">
          <Text id={of.months ? 'late.why' : 'call.costUnknown'} values={{ why: <Why of={of.error} /> }} />
        </p>
      ) : (
        of.months?.length === 0 && <p className="quiet">{t(ended ? 'call.free' : 'call.costLater')}</p>
      )}
      {of.months?.map((it) => (
        <MonthItems key={it.month} company={company} {...it} />
      ))}
    </section>
  );
}

function MonthItems({ company, month, items }: { company: string; month: string; items: Item[] }): ReactNode {
  const t = useText();
  const read = useQuery(invoiceQuery(company, month, useLanguage().language));
  const invoice = read.data;
  if (!invoice) return <Late of={read} />;
  return items.map((item) => (
    <div key={`${item.itemId} ${item.lineId}`} className="charge">
      <Link
        to="/$company/invoices/$month"
        params={{ company, month }}
        search={{ line: item.lineId, item: item.itemId }}
      >
        {invoice.lines.find((it) => it.lineId === item.lineId)?.name ?? t('news.see')}
      </Link>
      <Cost item={item} lines={invoice.lines} currency={invoice.currency} />
      <Suspense>
        <DisputeThis company={company} bill={invoice} line={item.lineId} contact={item.contactId} />
      </Suspense>
    </div>
  ));
}
