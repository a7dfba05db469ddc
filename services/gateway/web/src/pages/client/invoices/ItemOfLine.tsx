import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { contactQuery, itemsQuery, type InvoiceLine, type Item } from '../../../api/queries';
import { Seconds } from '../../../charts/Seconds';
import { duration } from '../../../format/duration';
import { exact } from '../../../format/money';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { disputable, type Bill } from '../../../report/billing/bill';
import { useCaller } from '../../../report/contacts/caller';
import { Cost } from '../../../report/billing/Cost';
import { Recordings } from '../../../report/recordings/Recordings';
import { counted, phases, roundingMs, timed } from '../../../report/contacts/seconds';
import { Story } from '../../../report/contacts/Story';
import { DisputeThis } from './DisputeThis';

interface Props {
  company: string;
  bill: Bill;
  line: InvoiceLine;
  itemId: string;
}

/** One item: what it costs, for which seconds, and what happened in them. */
export function ItemOfLine({ company, bill, line, itemId }: Props): ReactNode {
  const t = useText();
  const { exactMoney } = useFormats();
  const name = useNames(company);
  const read = useQuery(itemsQuery(company, { month: bill.month, lineId: line.lineId, itemId }));
  const item = read.data?.items[0];
  const section = useRef<HTMLElement>(null);
  const answered = !read.isPending;
  // On a narrow screen the section follows the whole list, far out of view.
  useEffect(() => {
    if (answered) section.current?.querySelector('h2')?.scrollIntoView({ block: 'nearest' });
  }, [answered]);
  const amount = item ? exactMoney(exact(item.exactAmount), bill.currency) : t('items.one');
  return (
    <section ref={section} className="item" aria-label={t('items.one')}>
      <h2>{item && item.billedMs !== '0' ? t('items.cost', { amount, time: duration(+item.billedMs) }) : amount}</h2>
      <Late of={read} />
      {read.data && !item && <p className="quiet">{t('items.unknown')}</p>}
      {item && !item.contactId && (
        <>
          {item.agentId && <p className="quiet">{t('items.session', { agent: name(item.agentId) })}</p>}
          <Cost item={item} lines={bill.lines} currency={bill.currency} />
        </>
      )}
      {item?.contactId && (
        <>
          <ContactItem company={company} item={item} line={line} bill={bill} />
          <div className="acts foot">
            {disputable(bill, line) && (
              <DisputeThis company={company} bill={bill} line={line.lineId} contact={item.contactId} />
            )}
            <Link to="/$company/calls/$contact" params={{ company, contact: item.contactId }}>
              {t('items.open')}
            </Link>
          </div>
        </>
      )}
    </section>
  );
}

function ContactItem({ company, item, line, bill }: Omit<Props, 'itemId'> & { item: Item }): ReactNode {
  const { dayTime } = useFormats();
  const caller = useCaller(phone);
  const name = useNames(company);
  const read = useQuery(contactQuery(company, item.contactId));
  const { contact, facts = [] } = read.data ?? {};
  const spans = timed(item, line) ? counted(item, facts) : [];
  return (
    <>
      {contact && (
        <p className="quiet">
          {[caller(contact), dayTime(contact.arrivedAtMs), name(item.agentId)].filter(Boolean).join(' · ')}
        </p>
      )}
      <Late of={read} />
      <Seconds
        phases={phases(facts, read.dataUpdatedAt, contact?.interpreterCalls)}
        counted={spans}
        addedMs={roundingMs(item)}
      />
      <Cost item={item} lines={bill.lines} currency={bill.currency} />
      <Recordings company={company} contact={item.contactId} facts={facts} />
      {contact && <Story company={company} contact={contact} facts={facts} counted={spans} />}
    </>
  );
}
