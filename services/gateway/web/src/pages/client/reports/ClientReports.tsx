import './reports.css';

import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { judgedQuery, reportQuery, type Term } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { useTitle } from '../../../app/title';
import { useClients, useEachClient } from '../../../app/useEachClient';
import { duration } from '../../../format/duration';
import { sortedByName } from '../../../format/text';
import { dateOf, dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Why } from '../../../parts/Why';
import { tallyOf, type Tally } from '../../../report/figures/tally';
import { csv, download } from '../../admin/lists/download';
import { periodOf, type Period, type ReportSearch } from './period';
import { ChannelChoice, PeriodControls } from './ReportControls';
import { periodText } from './reported';

/** Each refresh makes two requests a client. */
const SELDOM = { refetchInterval: 60_000, staleTime: 30_000 };

const FIGURES = [
  ['entered', 'column.calls', 'count'],
  ['answered', 'column.answered', 'count'],
  ['abandoned', 'column.abandoned', 'count'],
  ['serviceLevel', 'column.level', 'share'],
  ['speedOfAnswerMs', 'column.wait', 'ms'],
  ['handlingMs', 'column.handling', 'ms'],
] as const;

interface ClientRow {
  companyId: string;
  companyName: string;
  /** Both are absent until the server has answered. */
  tally: Tally | undefined;
  terms: Term[] | undefined;
}

const countOf = ({ terms }: ClientRow, verdict: string) => terms?.filter((it) => it.verdict === verdict).length ?? 0;

/** Takes the place of the report, or of the month's overview, while no client is chosen. */
export default function ClientReports({ overview }: { overview: boolean }): ReactNode {
  const t = useText();
  const { zone, monthOf } = useFormats();
  const [search, navigate, now] = [useSearch({ strict: false }), useNavigate(), useNow(60_000)];
  const title = t(overview ? 'nav.overview' : 'nav.reports');
  useTitle(title);
  const first = dateOf(`${search.month}-01`) ?? dayOf(now, zone).set({ day: 1 });
  const month = { from: String(first), to: String(first.add({ months: 1, days: -1 })) };
  const period = periodOf(overview ? month : search, zone, now);
  const change = (next: ReportSearch) => void navigate({ to: '.', search: { ...search, ...next }, replace: true });
  return (
    <main id="main" className="page client-reports">
      <h1>{title}</h1>
      {overview ? (
        <p className="lead">{monthOf(period.fromMs)}</p>
      ) : (
        <div className="controls">
          <PeriodControls period={period} preset={search.period} now={now} change={change} />
          <ChannelChoice channel={search.channel} change={change} />
        </div>
      )}
      <ClientTable period={period} channel={overview ? undefined : search.channel} overview={overview} />
    </main>
  );
}

function ClientTable(props: { period: Period; channel: string | undefined; overview: boolean }): ReactNode {
  const { period, channel, overview } = props;
  const t = useText();
  const { zone, city, number, percent, list, mark } = useFormats();
  const [clients, days] = [useClients(), periodText(period)];
  const query = { period: days, timeZone: zone, ...(channel && { channel }) };
  const reports = useEachClient((it) => ({ ...reportQuery(it, query), ...SELDOM }));
  // Terms are about all channels together.
  const terms = useEachClient((it) => ({ ...judgedQuery(it, days, false), ...SELDOM }), channel ? [] : clients);
  const rows = sortedByName(clients, (it) => it.companyName).map(({ companyId, companyName }): ClientRow => {
    const own = (it: { companyId: string }) => it.companyId === companyId;
    const report = reports.results.find(own)?.data;
    return {
      companyId,
      companyName,
      tally: report && tallyOf(report.total),
      terms: terms.results.find(own)?.data.terms,
    };
  });
  const failed = [...reports.failed, ...terms.failed];
  const verdicts = (row: ClientRow) => {
    const counts = ['missed', 'kept', 'open'].map((verdict) => ({ verdict, count: countOf(row, verdict) }));
    const parts = counts.filter((it) => it.count > 0).map((it) => t('across.verdict', it));
    return row.terms ? parts.join(', ') || t('across.noTerms') : '–';
  };
  // A preset stays one, so that a view of the client's report moves with the date too.
  const { period: preset, from, to } = useSearch({ strict: false });
  const target = overview
    ? ({ to: '/$company', search: { month: days } } as const)
    : ({ to: '/$company/reports', search: { period: preset, from, to, channel } } as const);
  const shown = { count: number, share: percent, ms: duration };
  const columns: Column<ClientRow>[] = [
    {
      id: 'name',
      title: t('column.client'),
      by: (row) => row.companyName,
      cell: (row) => (
        <Link {...target} params={{ company: row.companyId }}>
          {row.companyName}
        </Link>
      ),
    },
    ...FIGURES.map(([id, title, unit]): Column<ClientRow> => ({
      id,
      title: t(title),
      by: (row) => row.tally?.[id] ?? -1,
      cell: ({ tally }) => (typeof tally?.[id] === 'number' ? shown[unit](tally[id]) : '–'),
      figure: true,
      wide: id !== 'entered' && id !== 'serviceLevel',
    })),
  ];
  if (!channel) {
    const cell = (row: ClientRow) =>
      countOf(row, 'missed') ? <b className="short">{verdicts(row)}</b> : verdicts(row);
    columns.push({ id: 'terms', title: t('terms.title'), by: (row) => countOf(row, 'missed'), cell, wide: true });
  }
  // Only counts add up: each client's service level has its own threshold and definition.
  const sum = (id: keyof Tally) => number(rows.reduce((all, it) => all + (it.tally?.[id] ?? 0), 0));
  const total = {
    name: t('reports.total'),
    entered: sum('entered'),
    answered: sum('answered'),
    abandoned: sum('abandoned'),
  };
  const plain = (value: number | null | undefined, unit: string) => {
    if (typeof value !== 'number' || unit === 'count') return String(value ?? '');
    return (unit === 'ms' ? value / 1000 : value * 100).toFixed(2).replace('.', mark);
  };
  const save = () => {
    const head = FIGURES.map(([, title, unit]) => t('across.heading', { title: t(title), unit }));
    const lines = [
      [t('column.client'), ...head, t('terms.title')],
      ...rows.map((it) => [
        it.companyName,
        ...FIGURES.map(([id, , unit]) => plain(it.tally?.[id], unit)),
        verdicts(it),
      ]),
    ];
    const name = ['clients', period.from, period.to, channel].filter(Boolean).join('_');
    download(`${name}.csv`, csv(lines.map((it) => it.slice(0, columns.length))));
  };
  return (
    <>
      {failed[0] && (
        <p className="late" role="status">
          {t('across.failed', { clients: list([...new Set(failed.map((it) => it.companyName))]) })}{' '}
          <Why of={failed[0].error} />{' '}
          <button type="button" className="link" onClick={() => [reports, terms].forEach((it) => it.retry())}>
            {t('across.retry')}
          </button>
        </p>
      )}
      <DataTable
        label={t('across.title')}
        columns={columns}
        rows={rows}
        id={(it) => it.companyId}
        {...(reports.complete && { total })}
      />
      <p className="foot small quiet">{t('across.note', { zone: city(zone) })}</p>
      <p className="foot">
        <button type="button" disabled={!reports.complete || !terms.complete} onClick={save}>
          {t('across.save')}
        </button>
      </p>
    </>
  );
}
