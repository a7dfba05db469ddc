import './reports.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useMemo, type ReactNode } from 'react';

import { judgedQuery } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { asOfMs, isMonth, periodOf } from './period';
import { ReportControls } from './ReportControls';
import { ReportFigures } from './ReportFigures';
import { periodText, useReport, type Asked } from './reported';

const ReportDetails = lazy(() => import('./ReportDetails'));
const ExportList = lazy(() => import('../exports/ExportList'));
const EarlierState = lazy(() => import('./Corrections').then((it) => ({ default: it.EarlierState })));

/** How any period was, by the steps of the zone's calendar, by queue or by agent. */
export function Reports(): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const { company } = useParams({ from: '/$company/reports' });
  const search = useSearch({ from: '/$company/reports' });
  const navigate = useNavigate({ from: '/$company/reports' });
  useTitle(t('nav.reports'));
  const now = useNow(60_000);
  const period = useMemo(() => periodOf(search, zone, now), [search, zone, now]);
  const asked: Asked = {
    queue: search.queue,
    agent: search.agent,
    channel: search.channel,
    by: search.step === 'queue' || search.step === 'agent' ? search.step : undefined,
    // Published figures are those of all channels.
    asOfMs: search.channel ? undefined : asOfMs(search.asof, zone),
  };
  const read = useReport(company, period, asked);
  const report = read.data;
  // The exported quarter-hours are those of a queue or of the company, as they are known now.
  const exportable =
    useMay('export') && !asked.agent && !asked.channel && !asked.asOfMs && Boolean(report?.rows.length);
  // Terms are about the whole company, as it is known now.
  const judged = !asked.queue && !asked.agent && !asked.channel && !asked.asOfMs;
  const terms = useQuery({ ...judgedQuery(company, periodText(period), period.toMs < now), enabled: judged });
  const reconcilable = useMay('invoices') && judged && isMonth(period);
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.reports')}</h1>
        {reconcilable && (
          <Link to="/$company/invoices/$month/reconciliation" params={{ company, month: periodText(period) }}>
            {t('reconciliation.link')}
          </Link>
        )}
        {exportable && (
          <Suspense>
            <ExportList
              company={company}
              what={asked.queue ? 'intervals' : 'company_intervals'}
              filter={{ queueId: asked.queue }}
              fromMs={period.fromMs}
              toMs={period.toMs}
            />
          </Suspense>
        )}
      </div>
      <ReportControls
        company={company}
        search={search}
        period={period}
        by={asked.by}
        states={!asked.channel && Boolean(asked.asOfMs || report?.published)}
        now={now}
        change={(next) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true })}
      />
      <Late of={read} />
      {report && asked.asOfMs && (
        <Suspense>
          <EarlierState company={company} then={report} period={period} asked={asked} />
        </Suspense>
      )}
      {report?.rows.length === 0 && !asked.asOfMs && <p className="lead quiet">{t('reports.none')}</p>}
      {report && report.rows.length > 0 && (
        <>
          <ReportFigures
            company={company}
            report={report}
            period={period}
            asked={asked}
            until={now}
            terms={terms.data}
          />
          <Suspense>
            <ReportDetails
              company={company}
              report={report}
              period={period}
              asked={asked}
              terms={judged ? terms : null}
            />
          </Suspense>
        </>
      )}
    </main>
  );
}
