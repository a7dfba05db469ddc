import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { namesQuery } from '../../api/names';
import { contestsQuery, openContest, type NewContest, type Standing } from '../../api/quality/figures';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { useAuthor, useRefreshing } from './hooks';
import { useKpiText } from './KpiParts';

const METRICS = [
  'KPI_METRIC_RESULTS',
  'KPI_METRIC_QUALITY',
  'KPI_METRIC_CSAT',
  'KPI_METRIC_FIRST_CONTACT_RESOLUTION',
] as const;
const DAY_MS = 86_400_000;

/** A contest with its top three, and the reader's own place. */
export function ContestCard({ of, children }: { of: Standing; children?: ReactNode }): ReactNode {
  const t = useText();
  const [{ metric, value }, { dayTime, shortPercent }] = [useKpiText(), useFormats()];
  if (!of.contest) return null;
  const { title, metric: compared, fromMs, toMs, qualityFloorBasisPoints } = of.contest;
  const floor = shortPercent(qualityFloorBasisPoints / 10_000);
  return (
    <div className="review">
      <h3>{title}</h3>
      <p className="small quiet">
        {t('contest.terms', {
          metric: metric(compared),
          from: dayTime(fromMs),
          to: dayTime(toMs),
          floor,
          count: of.entrantCount,
        })}
      </p>
      <ul>
        {of.top.map((it) => (
          <li key={it.name}>
            {it.place}. {it.name}: {value(compared, it.valueHundredths)}
          </li>
        ))}
      </ul>
      {of.own && <p>{t('contest.own', { place: of.own.place, value: value(compared, of.own.valueHundredths) })}</p>}
      {children}
    </div>
  );
}

/** A company's contests, for supervisors. */
export function Contests({ company }: { company: string }): ReactNode {
  const t = useText();
  const [author, refreshing, text] = [useAuthor(), useRefreshing(), useKpiText()];
  const [metric, setMetric] = useState<NonNullable<NewContest['metric']>>(METRICS[0]);
  const read = useQuery(contestsQuery(company));
  const codes = useQuery(namesQuery(company)).data?.wrapUpCodes ?? [];
  const open = (fields: FormData) =>
    openContest(company, {
      author,
      metric,
      title: String(fields.get('title')),
      wrapUpCodes: fields.getAll('code').map(String),
      toMs: String(Date.now() + Number(fields.get('days')) * DAY_MS),
      qualityFloorBasisPoints: Number(fields.get('floor')) * 100,
    });
  return (
    <section>
      <div className="heading">
        <h2>{t('contest.list')}</h2>
        <Action
          title={t('contest.open')}
          effect={t('contest.openEffect')}
          signed={false}
          act={(_, fields) => refreshing(open(fields))}
        >
          <label>
            {t('contest.title')}
            <input name="title" required maxLength={200} autoComplete="off" />
          </label>
          <label>
            {t('scoring.figure')}
            <select value={metric} onChange={({ target }) => setMetric(target.value as typeof metric)}>
              {METRICS.map((it) => (
                <option key={it} value={it}>
                  {text.metric(it)}
                </option>
              ))}
            </select>
          </label>
          {metric === 'KPI_METRIC_RESULTS' &&
            codes.map((it, index) => (
              <label key={it.code} className="choice">
                <input type="checkbox" name="code" value={it.code} defaultChecked={index === 0} />
                {it.meaning || it.code}
              </label>
            ))}
          <label>
            {t('contest.days')}
            <input name="days" type="number" required min={1} max={14} defaultValue={7} />
          </label>
          <label>
            {t('contest.floor')}
            <input name="floor" type="number" required min={0} max={100} defaultValue={80} />
          </label>
        </Action>
      </div>
      <Late of={read} />
      {read.data?.length === 0 && <p className="quiet">{t('contest.none')}</p>}
      {read.data?.map((it) => (
        <ContestCard key={it.contest?.contestId} of={it} />
      ))}
    </section>
  );
}
