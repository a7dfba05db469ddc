import { useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { intradayQuery } from '../../../api/reports/intraday';
import { judgedQuery, type Term } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { duration } from '../../../format/duration';
import { dateOf, QUARTER_MS, startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { stretch, type CallSearch } from '../../../report/contacts/calls';
import { CallsLink } from '../../../report/contacts/CallsLink';
import { IntervalCharts, tenths } from '../../../report/figures/IntervalCharts';
import { causeOf, quartersOf, understaffed, type Cause, type Quarter } from '../../../report/figures/intervals';
import { shown } from '../../../report/figures/serviceCounts';
import { margin } from '../../../report/figures/terms';
import { useTermText } from '../../../report/figures/useTermText';

const RUNNING_MS = 30_000;

/** Why a day went as it did: its quarter-hours, agents against need, and the contacts. */
export function Day(): ReactNode {
  const { company, day } = useParams({ from: '/$company/days/$day' });
  const { zone } = useFormats();
  const date = dateOf(day);
  if (!date) return <Missing />;
  const [from, to] = [startOfDay(date, zone), startOfDay(date.add({ days: 1 }), zone)];
  return <Explained company={company} date={date.toString()} from={from} to={to} />;
}

function Explained({
  company,
  date,
  from,
  to,
}: {
  company: string;
  date: string;
  from: number;
  to: number;
}): ReactNode {
  const t = useText();
  const { zone, calendarDay, shortPercent } = useFormats();
  const search = useSearch({ from: '/$company/days/$day' });
  const now = useNow(60_000);
  const over = to < now;
  useTitle(calendarDay(date));
  const read = useQuery(intradayQuery(company, { date, timeZone: zone, term: search.term }, over ? 0 : RUNNING_MS));
  const terms = useQuery(judgedQuery(company, date, over));
  const term = terms.data?.terms.find((it) => it.term === search.term);
  const { data: day, dataUpdatedAt } = read;
  const quarters = useMemo(
    () => (day ? quartersOf(day, dataUpdatedAt).filter((it) => it.from < dataUpdatedAt) : []),
    [day, dataUpdatedAt],
  );
  const cause = causeOf(quarters);
  const calls = { from: date, to: date, term: search.term };
  return (
    <main id="main" className="page">
      <h1>{calendarDay(date)}</h1>
      {term && <Verdict company={company} term={term} from={from} />}
      <Late of={read.error ? read : terms} />
      {day && quarters.length === 0 && <p className="lead quiet">{t('reports.none')}</p>}
      {day && quarters.length > 0 && (
        <>
          <p className="lead">{cause ? <Because of={cause} /> : t('day.allInTime')}</p>
          <p className="acts">
            <Link to="/$company/calls" params={{ company }} search={term ? { ...calls, figure: 'missed' } : calls}>
              {t(term ? 'day.missedCalls' : 'day.calls')}
            </Link>
            <Link to="/$company/reports" params={{ company }} search={{ from: date, to: date }}>
              {t('day.report')}
            </Link>
          </p>
          <IntervalCharts quarters={quarters} now={over ? Infinity : now} agentCount={day.signedInAgentCount} />
          <Quarters company={company} of={quarters} term={term} target={day.targetBasisPoints / 10_000} />
          <p className="foot small quiet">
            {t('intervals.how', {
              weeks: day.forecastWeekCount,
              level: shortPercent(day.targetBasisPoints / 10_000),
              seconds: Number(day.thresholdMs) / 1000,
            })}
          </p>
        </>
      )}
    </main>
  );
}

/** The day's value of the term against the agreed one. */
function Verdict({ company, term, from }: { company: string; term: Term; from: number }): ReactNode {
  const t = useText();
  const text = useTermText(company);
  const value = term.days.find((it) => Number(it.fromMs) === from)?.value;
  if (!value) return null;
  return (
    <p className="lead">
      <b className={(margin(term, value) ?? 0) < 0 ? 'missed' : ''}>
        {t('day.verdict', { term: text.title(term), value: text.value(term, value), agreed: text.agreed(term) })}
      </b>
    </p>
  );
}

function Because({ of: { kind, worst, ...counts } }: { of: Cause }): ReactNode {
  const t = useText();
  const { time, number } = useFormats();
  const peak = {
    from: time(worst.from),
    to: time(worst.from + QUARTER_MS),
    missed: worst.missed,
    offered: worst.offered,
  };
  return [
    t(`day.${kind}`, counts),
    t('day.worst', peak),
    kind !== 'unknown' && t('day.worstAgents', { present: number(tenths(worst.present)), needed: worst.needed }),
  ]
    .filter(Boolean)
    .join(' ');
}

function Quarters(props: { company: string; of: Quarter[]; term: Term | undefined; target: number }): ReactNode {
  const { company, of, term, target } = props;
  const t = useText();
  const { zone, time, number, percent } = useFormats();
  const columns = useMemo((): Column<Quarter>[] => {
    const link = (it: Quarter, count: number, search: CallSearch | null) => (
      <CallsLink
        company={company}
        of={count > 0 && search ? { ...stretch(it.from, it.from + QUARTER_MS, zone), ...search } : null}
      >
        {number(count)}
      </CallsLink>
    );
    // Only a service level's own list has just the contacts that are counted here.
    const missed = term?.metric === 'service_level' ? { term: term.term, figure: 'missed' } : null;
    // A term's own list leaves out short abandons, and a list filters by one queue at most.
    const [queue, ...more] = term?.queueIds ?? [];
    const offered = more.length === 0 ? { figure: 'entered', queue } : null;
    const marked = (text: string, bad: boolean) => (bad ? <b className="missed">{text}</b> : text);
    const figure = (id: string, title: string, cell: (it: Quarter) => ReactNode, wide = false) => ({
      id,
      title,
      cell,
      wide,
      figure: true,
    });
    return [
      { id: 'time', title: t('intervals.from'), cell: (it) => time(it.from) },
      figure('forecast', t('intervals.forecast'), (it) => shown(it.forecast, (n) => number(Math.round(n))), true),
      figure('offered', t('column.calls'), (it) => link(it, it.offered, offered)),
      figure('missed', t('intervals.missed'), (it) => link(it, it.missed, missed)),
      figure('level', t('column.level'), (it) => marked(shown(it.level, percent), (it.level ?? 1) < target), true),
      figure('asa', t('column.wait'), (it) => shown(it.asa, duration), true),
      figure('aht', t('column.handling'), (it) => shown(it.aht, duration), true),
      figure('needed', t('intervals.needed'), (it) => number(it.needed)),
      figure('present', t('intervals.present'), (it) => marked(number(tenths(it.present)), understaffed(it))),
    ];
  }, [t, company, term, target, zone, time, number, percent]);
  const rows = of.filter((it) => it.offered > 0);
  return <DataTable label={t('day.table')} columns={columns} rows={rows} id={(it) => String(it.from)} />;
}
