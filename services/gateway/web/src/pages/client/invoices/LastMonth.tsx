import { parseDate } from '@internationalized/date';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Issued } from '../../../api/billing/invoices';
import { invoiceQuery } from '../../../api/queries';
import { useLanguage } from '../../../app/shell/Language';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { documentOf } from '../../../report/billing/bill';

/** What the month before the running one costs, until its invoice is among the `documents`. */
export function LastMonth({ company, documents }: { company: string; documents: Issued[] }): ReactNode {
  const t = useText();
  const formats = useFormats();
  const { language } = useLanguage();
  const running = useQuery(invoiceQuery(company, '', language)).data?.month;
  const month = running ? parseDate(`${running}-01`).subtract({ months: 1 }).toString().slice(0, 7) : '';
  const open = month !== '' && !documentOf(month, documents);
  const read = useQuery({ ...invoiceQuery(company, month, language), enabled: open });
  if (!open) return null;
  if (!read.data?.lines.length) return read.error && <Late of={read} />;
  return (
    <section>
      <h2>{t('invoice.title', { month: formats.month(month) })}</h2>
      <p className="sum">{formats.money(read.data.totalMicros, read.data.currency)}</p>
      <p className="quiet">{t('invoices.notIssued')}</p>
      <p>
        <Link to="/$company/invoices/$month" params={{ company, month }}>
          {t('invoice.seconds')}
        </Link>
      </p>
    </section>
  );
}
