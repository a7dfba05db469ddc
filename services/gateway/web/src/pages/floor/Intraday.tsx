import { useQueries, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useLive } from '../../api/reports/live';
import { intervalsQuery } from '../../api/queries';
import { termsQuery } from '../../api/reports/reporting';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { Columns } from '../../charts/Columns';
import { dayOf, QUARTER_MS, startOfDay } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { agentsNeeded, type Agreed } from '../../report/figures/forecast';
import { slotsOf, type Slot } from '../../report/figures/slots';
import { pastDayQueries, useForecast } from '../../report/figures/useForecast';

/** What is asked for where no term says anything. */
const USUAL: Agreed = { share: 0.8, withinMs: 20_000 };

/** Whether there are enough agents until tonight: calls expected and come, agents needed and here. */
export function Intraday(): ReactNode {
  const t = useText();
  const { companies } = useSession();
  const search = useSearch({ from: '/operator/intraday' });
  const navigate = useNavigate({ from: '/intraday' });
  useTitle(t('nav.intraday'));
  const company = companies.find((it) => it.companyId === search.client) ?? companies[0];
  const open = (client: string) => void navigate({ search: (old) => ({ ...old, client }), replace: true });
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.intraday')}</h1>
        <select
          aria-label={t('shell.client')}
          value={company?.companyId ?? ''}
          onChange={(event) => open(event.target.value)}
        >
          {companies.map((it) => (
            <option key={it.companyId} value={it.companyId}>
              {it.companyName}
            </option>
          ))}
        </select>
      </div>
      {company && <Day key={company.companyId} company={company.companyId} />}
    </main>
  );
}

function Day({ company }: { company: string }): ReactNode {
  const t = useText();
  const { zone, time, number } = useFormats();
  const now = useNow(60_000);
  const today = dayOf(now, zone);
  const begun = startOfDay(today, zone);
  const read = useQuery(intervalsQuery(company, begun));
  const live = useLive(company);
  const terms = useQuery(termsQuery(company));
  const level = terms.data?.terms.find((term) => term.metric === 'service_level');
  const agreed = useMemo(
    (): Agreed => ({
      share: level?.agreed ? level.agreed.basisPoints / 10_000 : USUAL.share,
      withinMs: Number(level?.thresholdMs ?? 0) || USUAL.withinMs,
    }),
    [level],
  );
  const expected = useForecast(company, today, zone);
  // Without a forecast, either there is too little history or it could not be read.
  const past = useQueries({ queries: pastDayQueries(company, today, zone) });
  const slots = useMemo(() => slotsOf(read.data?.cells ?? [], expected, begun), [read.data, expected, begun]);
  const needed = (slot: Slot) => (expected ? agentsNeeded(slot.expected, expected.handlingMs, agreed) : 0);
  const here = live.error || !terms.data ? undefined : live.board?.signedInAgentCount;
  const next = slots.filter((slot) => slot.from + QUARTER_MS > now);
  const short = next.find((slot) => here !== undefined && needed(slot) > here);
  return (
    <>
      <Late of={[read, terms, live, ...past].find((it) => it.error) ?? read} />
      {past.every((it) => it.data) && !expected && <p className="lead quiet">{t('intraday.tooNew')}</p>}
      {expected && here !== undefined && (
        <p className="lead">
          {short
            ? t('intraday.short', { here, needed: needed(short), time: time(Math.max(short.from, now)) })
            : t('intraday.enough', { here })}
        </p>
      )}
      <p className="key small">
        <span>
          <i className="fill-kept" />
          {t('intraday.came')}
        </span>
        {expected && (
          <span>
            <i className="fill-ahead" />
            {t('intraday.expected')}
          </span>
        )}
      </p>
      <Columns
        label={t('intraday.chart')}
        unit={(count) => t('unit.calls', { count })}
        now={{ at: (now - (slots[0]?.from ?? now)) / QUARTER_MS, text: time(now) }}
        columns={slots.map((slot) => ({
          key: slot.from,
          tick: slot.from % (4 * QUARTER_MS) === 0 ? time(slot.from) : undefined,
          says: t('intraday.says', {
            time: time(slot.from),
            came: number(slot.came),
            expected: number(Math.round(slot.expected)),
            needed: needed(slot),
          }),
          parts:
            slot.from + QUARTER_MS <= now
              ? [{ tone: 'kept', count: slot.came }]
              : [
                  { tone: 'kept', count: slot.came },
                  { tone: 'ahead', count: Math.max(0, slot.expected - slot.came) },
                ],
        }))}
      />
      {slots.length > 0 && <Hours slots={slots} needed={expected && needed} now={now} />}
      {expected && <p className="foot small quiet">{t('intraday.how', { seconds: agreed.withinMs / 1000 })}</p>}
    </>
  );
}

interface Hour {
  from: number;
  expected: number;
  came: number;
  needed: number;
}

/** An hour needs as many agents as its fullest quarter. */
function Hours(props: { slots: Slot[]; needed: ((slot: Slot) => number) | null; now: number }): ReactNode {
  const { slots, needed, now } = props;
  const t = useText();
  const { time, number } = useFormats();
  const known = needed !== null;
  const hours = new Map<number, Hour>();
  for (const slot of slots) {
    const from = slot.from - (slot.from % (4 * QUARTER_MS));
    const hour = hours.get(from) ?? { from, expected: 0, came: 0, needed: 0 };
    hour.expected += slot.expected;
    hour.came += slot.came;
    hour.needed = Math.max(hour.needed, needed?.(slot) ?? 0);
    hours.set(from, hour);
  }
  const columns = useMemo(
    (): Column<Hour>[] => [
      { id: 'hour', title: t('step.hour'), cell: (it) => time(it.from) },
      {
        id: 'expected',
        title: t('intraday.expected'),
        cell: (it) => (known ? number(Math.round(it.expected)) : '–'),
        figure: true,
      },
      { id: 'came', title: t('intraday.came'), cell: (it) => (it.from > now ? '–' : number(it.came)), figure: true },
      { id: 'needed', title: t('intraday.needed'), cell: (it) => <b>{known ? it.needed : '–'}</b>, figure: true },
    ],
    [t, time, number, now, known],
  );
  return (
    <DataTable label={t('nav.intraday')} columns={columns} rows={[...hours.values()]} id={(it) => String(it.from)} />
  );
}
