import './quality.css';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import {
  evaluationsQuery,
  figureContactsQuery,
  figuresQuery,
  type QualityFigure,
  type QualityFigures,
} from '../../api/quality/figures';
import { useNow } from '../../app/now';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { sortedByName } from '../../format/text';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';
import { BotReport } from './bots/BotReport';
import { Contests } from './Contests';
import { EvaluationLink, Evaluations } from './Evaluations';
import { useShare } from './hooks';
import { MonthSelect, useMonths } from './MonthSelect';

const PAGE = '/$company/quality';
/** Stands in the address for the contacts without a reason. No topic begins with a slash. */
const NO_REASON = '/';

/** A client's month: the figures, each with the contacts behind it, the voice bots and the evaluations. */
export function ClientQuality(): ReactNode {
  const t = useText();
  useTitle(t('nav.quality'));
  const { company } = useParams({ from: PAGE });
  const [search, navigate, months] = [useSearch({ from: PAGE }), useNavigate({ from: PAGE }), useMonths()];
  const month = search.month ?? months[0] ?? '';
  const read = useQuery(figuresQuery(company, month));
  const list = useInfiniteQuery(evaluationsQuery(company, month, search.agent ?? ''));
  const [name, kpis] = [useNames(company), useMay('kpis')];
  return (
    <main id="main" className="page quality">
      <div className="heading">
        <h1>{t('nav.quality')}</h1>
        <MonthSelect value={month} pick={(it) => void navigate({ search: { month: it } })} />
      </div>
      <Late of={read.error ? read : list} />
      {read.data && <Overall company={company} of={read.data} />}
      {(search.figure || search.reason) && (
        <Behind company={company} month={month} metric={search.figure ?? ''} reason={search.reason ?? ''} />
      )}
      <BotReport company={company} month={month} />
      {read.data && <Breakdowns company={company} of={read.data} />}
      {list.data && (
        <Evaluations
          company={company}
          title={search.agent ? t('scoring.evaluationsOf', { agent: name(search.agent) }) : t('scoring.evaluations')}
          none={t('scoring.noEvaluations')}
          rows={list.data.pages.flatMap((it) => it.evaluations)}
        />
      )}
      {list.hasNextPage && (
        <button type="button" onClick={() => void list.fetchNextPage()}>
          {t('scoring.more')}
        </button>
      )}
      {kpis && <Contests company={company} />}
    </main>
  );
}

function useValue(): (of: QualityFigure | undefined) => string {
  const [share, { locale }] = [useShare(), useFormats()];
  return (of) =>
    of?.metric === 'nps' && of.basisPoints !== undefined
      ? new Intl.NumberFormat(locale, { signDisplay: 'exceptZero', maximumFractionDigits: 0 }).format(
          of.basisPoints / 100,
        )
      : share(of?.basisPoints);
}

function Overall({ company, of }: { company: string; of: QualityFigures }): ReactNode {
  const t = useText();
  const [value, share, { number, date }, now] = [useValue(), useShare(), useFormats(), useNow(60_000)];
  const rate = (count: string, whole = of.callCount) => share((Number(count) * 10_000) / Number(whole));
  const [asked, rated] = [of.digitalSurveyedCount, of.digitalRatedCount];
  const notes = [
    Number(of.callCount) > 0 && t('scoring.response', { reached: rate(of.surveyedCount), rated: rate(of.ratedCount) }),
    Number(asked) > 0 &&
      t('scoring.digitalResponse', { rated: rate(rated, asked), ratedCount: number(rated), askedCount: number(asked) }),
    t('scoring.unscored', { open: number(of.openCount), cancelled: number(of.cancelledCount) }),
    now < Number(of.finalAtMs) && t('scoring.provisional', { date: date(of.finalAtMs) }),
  ];
  return (
    <>
      <Rows
        title={t('scoring.figures')}
        none=""
        rows={of.figures}
        id={(it) => it.metric}
        columns={[
          { id: 'metric', title: t('scoring.figure'), cell: ({ metric }) => t('scoring.metric', { metric }) },
          {
            id: 'value',
            title: t('kpi.value'),
            cell: (it) =>
              it.sampleCount === '0' ? (
                '–'
              ) : (
                <Link
                  to={PAGE}
                  params={{ company }}
                  search={{ month: of.month, figure: it.metric }}
                  resetScroll={false}
                  className="n"
                >
                  {value(it)}
                </Link>
              ),
            figure: true,
          },
          { id: 'sample', title: t('scoring.sampleSize'), cell: (it) => number(it.sampleCount), figure: true },
          {
            id: 'interval',
            title: t('scoring.interval'),
            cell: (it) =>
              it.lowBasisPoints !== undefined && `${share(it.lowBasisPoints)} – ${share(it.highBasisPoints)}`,
            figure: true,
            wide: true,
          },
        ]}
      />
      <p className="small quiet said">{notes.filter(Boolean).join(' ')}</p>
    </>
  );
}

function Behind({
  company,
  month,
  metric,
  reason,
}: {
  company: string;
  month: string;
  metric: string;
  reason: string;
}): ReactNode {
  const t = useText();
  const [name, { dayTime, number }] = [useNames(company), useFormats()];
  const read = useQuery(figureContactsQuery(company, { month, metric, reason: reason === NO_REASON ? '' : reason }));
  if (!read.data) return <Late of={read} />;
  const count = number(read.data.contactCount);
  return (
    <Rows
      title={metric ? t('scoring.against', { metric, count }) : `${reasonText(t, reason)}: ${count}`}
      none={t('scoring.noContacts')}
      rows={read.data.contacts}
      id={(it) => `${it.contactId} ${it.agentId}`}
      columns={[
        {
          id: 'contact',
          title: t('scoring.contact'),
          cell: (it) =>
            it.evaluationId ? (
              <EvaluationLink of={{ ...it, companyId: company }}>{dayTime(it.endedAtMs)}</EvaluationLink>
            ) : (
              <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
                {dayTime(it.endedAtMs)}
              </Link>
            ),
        },
        { id: 'agent', title: t('column.agent'), cell: (it) => name(it.agentId) },
      ]}
    />
  );
}

const reasonText = (t: ReturnType<typeof useText>, reason: string) =>
  reason === NO_REASON
    ? t('scoring.noReason')
    : reason === 'other'
      ? t('scoring.otherReason')
      : reason.replace('/', ' / ');

const figure = (agent: QualityFigures['agents'][number], metric: string) =>
  agent.figures.find((it) => it.metric === metric);

function Breakdowns({ company, of }: { company: string; of: QualityFigures }): ReactNode {
  const t = useText();
  const [name, value, share, { number }] = [useNames(company), useValue(), useShare(), useFormats()];
  const part = (count: string, whole: string) =>
    share(whole === '0' ? undefined : (Number(count) * 10_000) / Number(whole));
  const link = (search: { agent: string } | { reason: string }, text: string) => (
    <Link to={PAGE} params={{ company }} search={{ month: of.month, ...search }} resetScroll={false}>
      {text}
    </Link>
  );
  return (
    <>
      {of.reasons.length > 0 && (
        <Rows
          title={t('scoring.reasons')}
          none=""
          rows={of.reasons}
          id={(it) => it.reason || NO_REASON}
          columns={[
            {
              id: 'reason',
              title: t('scoring.reason'),
              cell: ({ reason }) => link({ reason: reason || NO_REASON }, reasonText(t, reason || NO_REASON)),
            },
            { id: 'count', title: t('scoring.contacts'), cell: (it) => number(it.contactCount), figure: true },
            {
              id: 'share',
              title: t('scoring.share'),
              cell: (it) => part(it.contactCount, of.servedCount),
              figure: true,
            },
          ]}
        />
      )}
      <Rows
        title={t('scoring.agents')}
        none={t('scoring.noContacts')}
        rows={sortedByName(of.agents, (it) => name(it.agentId))}
        id={(it) => it.agentId}
        columns={[
          {
            id: 'agent',
            title: t('column.agent'),
            cell: (it) => link({ agent: it.agentId }, name(it.agentId)),
            by: (it) => name(it.agentId),
          },
          {
            id: 'count',
            title: t('scoring.evaluations'),
            cell: (it) => number(figure(it, 'quality_score')?.sampleCount ?? 0),
            figure: true,
            wide: true,
          },
          ...['quality_score', 'csat', 'nps', 'first_contact_resolution'].map((metric, index) => ({
            id: metric,
            title: t('scoring.metric', { metric }),
            cell: (it: QualityFigures['agents'][number]) => value(figure(it, metric)),
            by: (it: QualityFigures['agents'][number]) => figure(it, metric)?.basisPoints ?? -Infinity,
            figure: true,
            wide: index > 1,
          })),
          {
            id: 'surveyed',
            title: t('scoring.reachedSurvey'),
            cell: (it) => part(it.surveyedCount, it.callCount),
            figure: true,
            wide: true,
          },
        ]}
      />
    </>
  );
}
