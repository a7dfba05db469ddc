import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { intradayQuery } from '../../api/reports/intraday';
import { useClient } from '../../app/client';
import { useNow } from '../../app/now';
import { useTitle } from '../../app/title';
import { QUARTER_MS } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { IntervalCharts, tenths } from '../../report/figures/IntervalCharts';
import { quartersOf, understaffed, type Quarter } from '../../report/figures/intervals';
import { shown } from '../../report/figures/serviceCounts';

const EVERY_MS = 30_000;
const WHAT_IF = [-20, -10, -5, -3, -2, -1, 0, 1, 2, 3, 5, 10, 20];

/** Whether there are enough agents until tonight: contacts forecast and offered, agents needed and present. */
export function Intraday(): ReactNode {
  const t = useText();
  const company = useClient();
  const search = useSearch({ from: '/operator/intraday' });
  const navigate = useNavigate({ from: '/intraday' });
  useTitle(t('nav.intraday'));
  const added = WHAT_IF.find((it) => it === Number(search.add)) ?? 0;
  const change = (next: typeof search) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.intraday')}</h1>
        <div className="acts">
          <select
            aria-label={t('intraday.whatIf')}
            value={added}
            onChange={({ target: { value } }) => change({ add: value === '0' ? undefined : value })}
          >
            {WHAT_IF.map((count) => (
              <option key={count} value={count}>
                {t(count < 0 ? 'intraday.fewer' : 'intraday.more', { count: Math.abs(count) })}
              </option>
            ))}
          </select>
        </div>
      </div>
      <Day key={company} company={company} added={added} />
    </main>
  );
}

function Day({ company, added }: { company: string; added: number }): ReactNode {
  const t = useText();
  const { zone, time, shortPercent } = useFormats();
  const now = useNow(60_000);
  const query = intradayQuery(company, { timeZone: zone, addedAgentCount: added }, EVERY_MS);
  const read = useQuery({ ...query, placeholderData: keepPreviousData });
  const { data: day, dataUpdatedAt } = read;
  const quarters = useMemo(() => (day ? quartersOf(day, dataUpdatedAt || now) : []), [day, dataUpdatedAt, now]);
  if (!day) return <Late of={read} />;
  const here = Math.max(0, day.signedInAgentCount + added);
  const short = quarters.find((it) => it.from + QUARTER_MS > now && it.planned > here);
  const weeks = day.forecastWeekCount;
  return (
    <>
      <Late of={read} />
      {weeks === 0 && <p className="lead quiet">{t('intraday.tooNew')}</p>}
      {weeks > 0 && (
        <p className={short ? 'lead missed' : 'lead'}>
          {short
            ? t('intraday.short', { here, needed: short.planned, time: time(Math.max(short.from, now)) })
            : t('intraday.enough', { here })}
        </p>
      )}
      {day.unadjusted && <p className="late">{t('intraday.unadjusted')}</p>}
      {quarters.length > 0 && (
        <>
          <IntervalCharts quarters={quarters} now={now} agentCount={here} />
          <Quarters of={quarters} now={now} here={here} target={day.targetBasisPoints / 10_000} />
        </>
      )}
      <p className="foot small quiet">
        {t('intervals.how', {
          weeks,
          level: shortPercent(day.targetBasisPoints / 10_000),
          seconds: Number(day.thresholdMs) / 1000,
        })}
      </p>
    </>
  );
}

/** What was measured up to now, and from now on what is expected. */
function Quarters({ of, now, here, target }: { of: Quarter[]; now: number; here: number; target: number }): ReactNode {
  const t = useText();
  const { time, number, percent } = useFormats();
  const columns = useMemo((): Column<Quarter>[] => {
    const ahead = (it: Quarter) => it.from + QUARTER_MS > now;
    const level = (it: Quarter) => (ahead(it) ? (it.expectedLevel ?? it.level) : it.level);
    const marked = (text: string, bad: boolean) => (bad ? <b className="missed">{text}</b> : text);
    const figure = (id: string, title: string, cell: (it: Quarter) => ReactNode) => ({ id, title, cell, figure: true });
    return [
      { id: 'time', title: t('intervals.from'), cell: (it) => time(it.from) },
      figure('forecast', t('intervals.forecast'), (it) => shown(it.forecast, (count) => number(Math.round(count)))),
      {
        ...figure('updated', t('intraday.updated'), (it) => shown(it.updated, (count) => number(Math.round(count)))),
        wide: true,
      },
      figure('offered', t('column.calls'), (it) => (it.from > now ? '–' : number(it.offered))),
      figure('needed', t('intervals.needed'), (it) => number(ahead(it) ? Math.max(it.planned, it.needed) : it.needed)),
      figure('present', t('intervals.present'), (it) =>
        ahead(it) ? marked(number(here), here < it.planned) : marked(number(tenths(it.present)), understaffed(it)),
      ),
      figure('level', t('column.level'), (it) =>
        marked(
          shown(level(it), (share) => `${ahead(it) && it.expectedLevel !== undefined ? '≈ ' : ''}${percent(share)}`),
          (level(it) ?? 1) < target,
        ),
      ),
    ];
  }, [t, time, number, percent, now, here, target]);
  const rows = of.filter((it) => it.offered > 0 || it.forecast);
  return <DataTable label={t('nav.intraday')} columns={columns} rows={rows} id={(it) => String(it.from)} />;
}
