import './forecast.css';

import { startOfWeek } from '@internationalized/date';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useState, type ReactNode } from 'react';

import { useNamed, useNames } from '../../api/names';
import { adjustmentsQuery, forecastQuery, type Forecast } from '../../api/reports/forecast';
import { useClient } from '../../app/client';
import { useNow } from '../../app/now';
import { useMay, useMayPlanGroups } from '../../app/session';
import { useTitle } from '../../app/title';
import { dateOf, dayOf, startOfDay } from '../../format/time';
import { Text, useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Adjust, Adjustments, UnusualDays } from './Adjustments';
import { ImportList } from './imports/ImportList';
import { Need } from './Need';
import { TrackRecord } from './TrackRecord';
import { whole } from './week';
import { WeekChart } from './WeekChart';

const ImportDialog = lazy(() => import('./imports/ImportDialog'));

interface Selection {
  week?: string | undefined;
  queue?: string | undefined;
}

/** A client's own forecast, where it announces its promotions. */
export function ClientForecast(): ReactNode {
  const { company } = useParams({ from: '/$company/forecast' });
  const search = useSearch({ from: '/$company/forecast' });
  const navigate = useNavigate({ from: '/$company/forecast' });
  const select = (next: Selection) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  return <Page company={company} planner={false} selection={search} select={select} />;
}

/** The planners' view of each client's forecast. */
export function PlannerForecast(): ReactNode {
  const company = useClient();
  const search = useSearch({ from: '/operator/schedule/forecast' });
  const navigate = useNavigate({ from: '/schedule/forecast' });
  const select = (next: typeof search) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  return <Page key={company} company={company} planner selection={search} select={select} />;
}

interface Props {
  company: string;
  planner: boolean;
  selection: Selection;
  select: (next: Selection) => void;
}

function Page({ company, planner, selection: { week, queue }, select }: Props): ReactNode {
  const t = useText();
  const plans = useMayPlanGroups();
  const mayImport = useMay('adjust') && planner;
  const [importing, setImporting] = useState(false);
  useTitle(t('nav.forecast'));
  const { zone, day } = useFormats();
  const now = useNow(60_000);
  const today = dayOf(now, zone);
  const monday = startOfWeek(dateOf(week) ?? today, 'en-GB');
  const [first, last] = [startOfDay(monday, zone), startOfDay(monday.add({ days: 6 }), zone)];
  const queues = useNamed(company, 'que').filter((it) => !it.removed);
  const chosen = queue ? [queue] : [];
  const read = useQuery({ ...forecastQuery(company, monday.toString(), chosen), placeholderData: keepPreviousData });
  const listed = useQuery({ ...adjustmentsQuery(company), enabled: planner });
  const adjustments = planner ? listed.data?.adjustments : read.data?.promotions;
  const move = (weeks: number) => select({ week: monday.add({ weeks }).toString() });
  const importButton = (title: string, className?: string) =>
    mayImport && (
      <button type="button" className={className} aria-haspopup="dialog" onClick={() => setImporting(true)}>
        {title}
      </button>
    );
  return (
    <main id="main" className="page forecast">
      <div className="heading">
        <div className="acts">
          <select
            aria-label={t('forecast.queue')}
            value={queue ?? ''}
            onChange={({ target }) => select({ queue: target.value || undefined })}
          >
            <option value="">{t('forecast.allQueues')}</option>
            {queues.map((it) => (
              <option key={it.id} value={it.id}>
                {it.name}
              </option>
            ))}
          </select>
          <button type="button" aria-label={t('forecast.weekBefore')} onClick={() => move(-1)}>
            ‹
          </button>
          <b>{t('forecast.week', { first: day(first), last: day(last) })}</b>
          <button type="button" aria-label={t('forecast.weekAfter')} onClick={() => move(1)}>
            ›
          </button>
        </div>
        <div className="acts">
          {importButton(t('intervalImport.import'))}
          <Adjust company={company} planner={planner} day={(monday.compare(today) > 0 ? monday : today).toString()} />
        </div>
      </div>
      {read.data ? (
        <Summary company={company} of={read.data} remedy={importButton(t('intervalImport.importHistory'), 'link')} />
      ) : (
        <h1>{t('nav.forecast')}</h1>
      )}
      <Late of={read} />
      {read.data && <WeekChart days={read.data.days} now={now} />}
      {adjustments && (
        <Adjustments
          company={company}
          planner={planner}
          authors={(planner ? listed : read).data?.authors}
          rows={adjustments.filter((it) => Number(it.toMs) > first || it.kind === 'ADJUSTMENT_KIND_EXCLUSION')}
        />
      )}
      <Late of={listed} />
      {planner && plans && <Need company={company} week={monday.toString()} />}
      <TrackRecord company={company} queues={chosen} />
      {planner && read.data && <UnusualDays company={company} rows={read.data.unusualDays} />}
      {planner && <ImportList company={company} />}
      <Suspense>{importing && <ImportDialog company={company} close={() => setImporting(false)} />}</Suspense>
    </main>
  );
}

function Summary({
  company,
  of: { days, shortHistories, historyDayCountMin, levelShifts },
  remedy,
}: {
  company: string;
  of: Forecast;
  /** What the reader can do about a short history. */
  remedy: ReactNode;
}): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { number, list, calendarDay } = useFormats();
  const count = days.reduce((sum, it) => sum + whole(it.forecastHundredths), 0);
  const today = days.find((it) => it.forecast && it.updatedHundredths !== undefined);
  return (
    <>
      <h1>{days.some((it) => it.forecast) ? t('forecast.total', { count }) : t('forecast.none')}</h1>
      {today && (
        <p className="lead">
          <Text
            id="forecast.update"
            values={{
              updated: number(whole(today.updatedHundredths)),
              forecast: number(whole(today.forecastHundredths)),
            }}
          />
        </p>
      )}
      {shortHistories.length > 0 && (
        <p className="said quiet">
          {t('forecast.short', {
            queues: list(shortHistories.map((it) => name(it.queueId))),
            count: historyDayCountMin,
          })}{' '}
          {remedy}
        </p>
      )}
      {levelShifts.map(({ date, queueId, factorBasisPoints }) => (
        <p key={date + queueId} className="said quiet">
          {t('forecast.levelShift', {
            date: calendarDay(date),
            queue: name(queueId),
            percent: Math.round(Math.abs(factorBasisPoints - 10_000) / 100),
            more: factorBasisPoints > 10_000,
          })}
        </p>
      ))}
    </>
  );
}
