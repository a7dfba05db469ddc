import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { intradayQuery, type Intraday } from '../../../api/reports/intraday';
import { reportQuery, type Report } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { Columns } from '../../../charts/Columns';
import { dayOf, QUARTER_MS, startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Key, outcomes, useOutcomeText } from '../../../report/figures/Key';
import { tallyOf, type Tally } from '../../../report/figures/tally';

const HOUR_MS = 4 * QUARTER_MS;
const SHOWN_HOURS_MIN = 8;
const NOTHING = tallyOf();
const NONE: number[] = [];

interface Props {
  company: string;
  /** Whether it is the page's first word. */
  first: boolean;
}

/** How today went so far: a sentence, and each quarter of an hour. */
export function Today({ company, first }: Props): ReactNode {
  const t = useText();
  const formats = useFormats();
  const now = useNow(60_000);
  const today = dayOf(now, formats.zone);
  const begun = startOfDay(today, formats.zone);
  const Heading = first ? 'h1' : 'h2';
  const date = today.toString();
  const read = useQuery(reportQuery(company, { period: date, timeZone: formats.zone, step: 'quarter_hour' }));
  // Asked once: only an adjustment changes the forecast of a day during it.
  const forecast = useQuery(intradayQuery(company, { date, timeZone: formats.zone, withoutStaffing: true }, 0)).data;
  const report = read.data;
  const day = tallyOf(report?.total);
  return (
    <section>
      <Heading>{report ? <Verdict of={day} /> : t('today.title')}</Heading>
      {first && <p className="lead quiet">{t('today.lead')}</p>}
      <Late of={read} />
      {report && (
        <>
          <Key of={day} company={company} calls={{ from: date, to: date }} />
          <Quarters report={report} begun={begun} now={now} ahead={forecast ? contactsOf(forecast) : NONE} />
        </>
      )}
      <p className="foot small quiet">
        {read.data && t('today.counted', { time: formats.clock(read.dataUpdatedAt), zone: formats.zoneName() })}{' '}
        <Link to="/$company/reports" params={{ company }}>
          {t('today.reports')}
        </Link>
      </p>
    </section>
  );
}

/** The forecast contacts of each quarter-hour, up to the last that has any. */
function contactsOf({ intervals }: Intraday): number[] {
  const last = intervals.findLastIndex((it) => it.forecastHundredths !== '0');
  return intervals.slice(0, last + 1).map((it) => Number(it.forecastHundredths) / 100);
}

function Verdict({ of }: { of: Tally }): ReactNode {
  const t = useText();
  const { percent, number } = useFormats();
  const level = of.serviceLevel;
  if (of.entered === 0) return t(of.handled + of.outbound > 0 ? 'today.noneOffered' : 'today.none');
  if (level === null) return t('today.waiting', { count: of.entered });
  return t('today.verdict', { count: of.entered, calls: number(of.entered), level: percent(level) });
}

interface Day {
  report: Report;
  begun: number;
  now: number;
  /** Calls that are expected, by quarter-hour from the day's begin. */
  ahead: number[];
}

function Quarters({ report, begun, now, ahead }: Day): ReactNode {
  const t = useText();
  const formats = useFormats();
  const words = useOutcomeText();
  const known = useMemo(() => new Map(report.rows.map((it) => [Number(it.fromMs), tallyOf(it.figures)])), [report]);
  const shown = quarters(begun, now, Math.min(now, ...known.keys()), begun + ahead.length * QUARTER_MS);
  const columns = shown.map((from) => {
    const of = known.get(from) ?? NOTHING;
    const tick = from % HOUR_MS === 0 ? formats.time(from) : undefined;
    const expected = from + QUARTER_MS > now ? Math.round(ahead[(from - begun) / QUARTER_MS] ?? 0) : 0;
    const what = from > now && expected > 0 ? t('unit.calls', { count: expected }) : words(of) || t('today.quiet');
    const rest = { tone: 'ahead', count: Math.max(0, expected - of.entered) };
    return { key: from, tick, says: `${formats.time(from)}: ${what}`, parts: [...outcomes(of), rest] };
  });
  const at = (now - (shown[0] ?? now)) / QUARTER_MS;
  return (
    <Columns
      label={t('today.chart')}
      columns={columns}
      unit={(count) => t('unit.calls', { count })}
      now={{ at, text: formats.time(now), ...(ahead.length > 0 && { note: t('today.ahead') }) }}
    />
  );
}

/** The quarter-hours from the first call's hour up to the present one, or to the last that is expected, and at least eight hours of the day. */
function quarters(begun: number, now: number, first: number, last: number): number[] {
  const to = Math.max(Math.ceil(Math.max(now, last) / HOUR_MS) * HOUR_MS, begun + SHOWN_HOURS_MIN * HOUR_MS);
  const from = Math.max(begun, Math.min(Math.floor(first / HOUR_MS) * HOUR_MS, to - SHOWN_HOURS_MIN * HOUR_MS));
  return Array.from({ length: (to - from) / QUARTER_MS }, (_, index) => from + index * QUARTER_MS);
}
