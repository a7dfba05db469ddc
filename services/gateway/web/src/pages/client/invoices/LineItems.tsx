import { useInfiniteQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { lineItemsQuery } from '../../../api/billing/invoices';
import type { InvoiceLine } from '../../../api/queries';
import { exact, sum } from '../../../format/money';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { disputable, undecided, type Bill } from '../../../report/billing/bill';
import { useLineText } from '../../../report/billing/lineText';
import { Days } from './Days';
import { DisputeThis } from './DisputeThis';
import { useItemColumns } from './itemColumns';
import { ServiceCredit } from './ServiceCredit';

interface Props {
  company: string;
  bill: Bill;
  line: InvoiceLine;
  chosen: string | undefined;
}

/** Each piece of work of a line and their exact sum: the newest first, or page by page from the first on when they are many. */
export function LineItems({ company, bill, line, chosen }: Props): ReactNode {
  const t = useText();
  const { exactMoney, money, number } = useFormats();
  const text = useLineText(bill.currency);
  const read = useInfiniteQuery(lineItemsQuery(company, bill.month, line.lineId));
  const { data, hasNextPage, isFetchingNextPage, fetchNextPage } = read;
  const many = (data?.pages.length ?? 0) > 1 || hasNextPage;
  const items = useMemo(() => {
    const all = data?.pages.flatMap((page) => page.items) ?? [];
    return many ? all : all.toReversed();
  }, [data, many]);
  const columns = useItemColumns(company, bill.currency, !many);
  const total = useMemo(() => (many ? null : sum(items.map((item) => exact(item.exactAmount)))), [items, many]);
  const count = Number(data?.pages[0]?.totalCount ?? 0);
  return (
    <section className="items">
      <div className="heading">
        <h2>{line.name}</h2>
        {disputable(bill, line) && <DisputeThis company={company} bill={bill} line={line.lineId} />}
      </div>
      {!undecided(line) && (
        <p className="formula">
          {text.formula(line)} = <b>{money(line.amountMicros, bill.currency)}</b>
        </p>
      )}
      {line.explanation && <p className="quiet">{line.explanation}</p>}
      <ServiceCredit company={company} month={line.correctedMonth || bill.month} line={line} currency={bill.currency} />
      <Late of={read} />
      {data && items.length === 0 && !line.explanation && <p className="quiet">{t('items.none')}</p>}
      {items.length > 0 && (
        <>
          {many ? (
            <p className="quiet">{t('items.many', { count: number(count) })}</p>
          ) : (
            line.billedMs !== '0' && <Days items={items} />
          )}
          <DataTable
            label={line.name}
            columns={columns}
            rows={items}
            id={(item) => item.itemId}
            selected={chosen}
            onEnd={() => hasNextPage && !isFetchingNextPage && void fetchNextPage()}
            total={{
              ended: t('items.all', { count, number: number(count) }),
              charged:
                Number(line.billedMs) > 0 &&
                text.time(BigInt(line.billedMs), line.unit === 'LINE_UNIT_SECOND' ? line.pricePer : '60'),
              cost: total ? exactMoney(total, bill.currency) : money(line.amountMicros, bill.currency),
            }}
          />
          <p className="small quiet">{t('items.rounded', { amount: money(line.amountMicros, bill.currency) })}</p>
        </>
      )}
    </section>
  );
}
