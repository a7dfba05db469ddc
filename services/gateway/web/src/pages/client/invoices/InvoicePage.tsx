import './invoice.css';

import { useQuery } from '@tanstack/react-query';
import { useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { documentQuery, documentsQuery, previewQuery } from '../../../api/billing/invoices';
import { Problem } from '../../../api/problem';
import { invoiceQuery } from '../../../api/queries';
import { useLanguage } from '../../../app/shell/Language';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import type { Read } from '../../../parts/Late';
import { documentOf, isCredit, ofDocument, ofRunning, type Bill as Shown } from '../../../report/billing/bill';
import { Bill } from './Bill';
import { CreditedLine } from './CreditedLine';
import { ItemOfLine } from './ItemOfLine';
import { LineItems } from './LineItems';

/** The invoice of a month: its lines, the items of one, the seconds of one item. */
export function InvoicePage(): ReactNode {
  const t = useText();
  const { month } = useFormats();
  const { company, month: asked } = useParams({ from: '/$company/invoices/$month' });
  const search = useSearch({ from: '/$company/invoices/$month' });
  const { bill, read } = useBill(company, asked);
  useTitle(bill ? t('invoice.title', { month: month(bill.month) }) : t('nav.invoices'));
  if (!bill && read.error instanceof Problem && read.error.status === 404) return <Missing />;
  const line = bill?.lines.find((it) => it.lineId === search.line) ?? bill?.lines[0];
  const note = bill?.issued && isCredit(bill.issued) ? bill.issued : null;
  const shown = bill && line && !note && { company, bill, line };
  return (
    <main id="main" className="bill-page">
      <Bill company={company} bill={bill} read={read} line={line?.lineId} />
      {note && line && <CreditedLine company={company} note={note} line={line} />}
      {shown && <LineItems key={line.lineId} {...shown} chosen={search.item} />}
      {shown && search.item && <ItemOfLine key={search.item} {...shown} itemId={search.item} />}
    </main>
  );
}

/** The document that the address names, else the month as it would be invoiced. */
function useBill(company: string, asked: string): { bill: Shown | null; read: Read } {
  const { language } = useLanguage();
  const running = asked === 'running';
  const documents = useQuery({ ...documentsQuery(company), enabled: !running && !asked.startsWith('inv_') });
  const id = running ? '' : documentOf(asked, documents.data ?? []);
  const document = useQuery(documentQuery(company, id, language));
  // Without the list of documents it is not known whether the month has been invoiced.
  const open = running || (!id && documents.data !== undefined);
  const month = useQuery({ ...invoiceQuery(company, running ? '' : asked, language), enabled: open });
  const preview = useQuery({
    ...previewQuery(company, month.data?.month ?? '', language),
    enabled: open && Boolean(month.data),
  });
  if (id) return { bill: document.data ? ofDocument(document.data) : null, read: document };
  if (!open) return { bill: null, read: documents };
  return { bill: month.data ? ofRunning(month.data, preview.data?.invoice) : null, read: month };
}
