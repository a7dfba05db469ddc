import './overview.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, type ReactNode } from 'react';

import { judgedQuery } from '../../../api/reports/reporting';
import { useLanguage } from '../../../app/shell/Language';
import { useNow } from '../../../app/now';
import { useMay, useSession } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { InvoiceSoFar } from './InvoiceSoFar';
import { judgedMonth, monthText } from './judged';
import { LiveNow } from '../live/LiveNow';
import { Today } from './Today';
import { Verdict } from './Verdict';

// What stands further down comes after the verdict, with words of its own.
const MonthTerms = lazy(() => import('./MonthTerms'));
const QueuesToday = lazy(() => import('./QueuesToday'));
const WorthKnowing = lazy(() => import('./WorthKnowing'));
const ApprovalNotice = lazy(() => import('../../oversight/ApprovalNotice'));
const SentToYou = lazy(() => import('./SentToYou'));

/** The client's first page: whether the contract is kept, today, now, and what the month costs so far. */
export function Overview(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/' });
  const search = useSearch({ from: '/$company/' });
  useTitle(t('nav.overview'));
  const { whole } = useLanguage();
  const { zone } = useFormats();
  const billed = useMay('invoices');
  const exported = useMay('exports');
  const month = judgedMonth(search.month, useSession().timeZone || zone, useNow(60_000));
  const read = useQuery(judgedQuery(company, monthText(month.first), month.past));
  const agreed = read.data && read.data.terms.length > 0 ? read.data : null;
  // Without terms, today is the first thing to say.
  const first = read.data !== undefined && !agreed && !month.past;
  return (
    <div className="split">
      <main id="main" className="page">
        {month.past && (
          <p className="small">
            <Link to="." search={{}}>
              {t('verdict.running')}
            </Link>
          </p>
        )}
        {agreed && <Verdict company={company} of={agreed} month={month} />}
        {!agreed && !first && <h1>{t(read.data ? 'verdict.noTerms' : 'nav.overview')}</h1>}
        <Late of={read} />
        {!month.past && <Today company={company} first={first} />}
        {whole && (
          <Suspense>
            {agreed && <MonthTerms company={company} of={agreed} month={month} />}
            {!month.past && <QueuesToday company={company} />}
          </Suspense>
        )}
      </main>
      <aside className="now" aria-label={t('overview.aside')}>
        <LiveNow company={company} />
        {billed && <InvoiceSoFar company={company} />}
        {whole && (
          <Suspense>
            <ApprovalNotice company={company} />
            {billed && <WorthKnowing company={company} />}
            {exported && <SentToYou company={company} />}
          </Suspense>
        )}
      </aside>
    </div>
  );
}
