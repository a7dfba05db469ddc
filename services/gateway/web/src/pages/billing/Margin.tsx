import '../client/reports/reports.css';

import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { marginQuery, type Margin as Read } from '../../api/billing/margin';
import { absent } from '../../api/problem';
import { useClient } from '../../app/client';
import { Missing } from '../../app/routes/Missing';
import { useNow } from '../../app/now';
import { useTitle } from '../../app/title';
import { dayOf } from '../../format/time';
import { Text, useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { MarginDays } from './MarginDays';
import { Suspended } from './Suspended';

const MONTH_COUNT = 36;

/** What a client brings and costs in a month, day by day, and its work that is not charged yet. */
export function Margin(): ReactNode {
  const t = useText();
  const { zone, month } = useFormats();
  const company = useClient();
  const search = useSearch({ from: '/administrator/margin' });
  const navigate = useNavigate({ from: '/margin' });
  useTitle(t('nav.margin'));
  const today = dayOf(useNow(60_000), zone);
  const present = today.toString().slice(0, 7);
  const months = Array.from({ length: MONTH_COUNT }, (_, back) =>
    today.subtract({ months: back }).toString().slice(0, 7),
  );
  const read = useQuery(marginQuery(company, search.month));
  const change = (next: typeof search) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  if (absent(read.error)) return <Missing />;
  return (
    <main id="main" className="page">
      <h1>{t('nav.margin')}</h1>
      <div className="controls">
        <label>
          {t('step.month')}
          <select value={search.month ?? present} onChange={(event) => change({ month: event.target.value })}>
            {[...new Set([...months, search.month ?? present])].map((it) => (
              <option key={it} value={it}>
                {month(it)}
              </option>
            ))}
          </select>
        </label>
      </div>
      <Late of={read} />
      {read.data && <Summary of={read.data} />}
      {read.data && read.data.hours.length > 0 && <MarginDays of={read.data} />}
      <Suspended company={company} />
    </main>
  );
}

function Summary({ of }: { of: Read }): ReactNode {
  const t = useText();
  const { money, month, percent } = useFormats();
  if (!of.currency) return <p className="lead quiet">{t('margin.none')}</p>;
  const [revenue, cost] = [BigInt(of.revenueMicros), BigInt(of.costMicros)];
  const amount = (micros: bigint) => money(String(micros), of.currency);
  const values = {
    month: month(of.month),
    result: revenue < cost ? 'loss' : 'profit',
    margin: <b>{amount(revenue < cost ? cost - revenue : revenue - cost)}</b>,
    revenue: amount(revenue),
    cost: amount(cost),
    // A ratio of sums that fit a float by far.
    share: revenue > 0n ? percent(Number(revenue - cost) / Number(revenue)) : '–',
  };
  return (
    <>
      <p className="lead">
        <Text id="margin.summary" values={values} />
      </p>
      <p className="small quiet">
        {of.monthlyMicros !== '0' && t('margin.monthly', { monthly: money(of.monthlyMicros, of.currency) })}{' '}
        {of.bonusMicros !== '0' && t('margin.bonuses', { bonuses: money(of.bonusMicros, of.currency) })}{' '}
        {of.idleCostMicros !== '0' && t('margin.idle', { idle: money(of.idleCostMicros, of.currency) })}
      </p>
    </>
  );
}
