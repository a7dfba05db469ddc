import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { HiringMonth, HiringPlan } from '../../../api/workforce/hiring';
import { Columns } from '../../../charts/Columns';
import { sortedByName } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { HOUR_MS, total, totalMicros, usePlanFormats } from './figures';

const PARTS = [
  ['present', 'kept'],
  ['hired', 'kept-soft'],
  ['missing', 'missed'],
] as const;
const AMOUNTS = [
  ['revenue', 'whatIf.revenue'],
  ['cost', 'whatIf.cost'],
  ['hiring', 'hiring.hiringCost'],
  ['margin', 'whatIf.margin'],
] as const;

const belowPeak = (it: HiringMonth) => it.peakMissingCount > 0;

export function AgentsByMonth({ of: { months, weekMs } }: { of: HiringPlan }): ReactNode {
  const t = useText();
  const { number, fte, shortMonth } = usePlanFormats();
  const named = (it: HiringMonth) => (
    <>
      {shortMonth(it.month)}{' '}
      {belowPeak(it) && (
        <span className="peak small missed">
          {t('hiring.peak', {
            heads: number(it.peakAgentCount - it.peakMissingCount),
            peak: number(it.peakAgentCount),
          })}
        </span>
      )}
    </>
  );
  const missing = (it: HiringMonth) =>
    Number(it.missingHundredths) > 0 ? <b className="short missed">{fte(it.missingHundredths)}</b> : fte(0);
  const columns: Column<HiringMonth>[] = [
    { id: 'month', title: t('hiring.month'), cell: named },
    { id: 'contacts', title: t('hiring.contacts'), cell: (it) => number(it.contactCount), figure: true, wide: true },
    ...(['needed', 'present', 'hired'] as const).map((id) => ({
      id,
      title: t(`hiring.${id}`),
      cell: (it: HiringMonth) => fte(it[`${id}Hundredths`]),
      figure: true,
    })),
    { id: 'missing', title: t('hiring.missing'), cell: missing, figure: true },
    { id: 'hire', title: t('hiring.toHire'), cell: (it) => number(it.hireCount), figure: true },
  ];
  const sums = {
    month: t('hiring.total'),
    contacts: number(total(months, (it) => it.contactCount)),
    hire: number(total(months, (it) => it.hireCount)),
  };
  return (
    <section>
      <h2>{t('hiring.byMonth')}</h2>
      <Chart months={months} />
      <DataTable label={t('hiring.byMonth')} columns={columns} rows={months} id={(it) => it.month} total={sums} />
      <ul className="notes small quiet">
        <li>{t('hiring.fteHow', { hours: number(Number(weekMs) / HOUR_MS) })}</li>
        {months.some(belowPeak) && <li>{t('hiring.peakHow')}</li>}
      </ul>
    </section>
  );
}

function Chart({ months }: { months: HiringMonth[] }): ReactNode {
  const t = useText();
  const { number, fte, shortMonth } = usePlanFormats();
  const columns = months.map((it, key) => ({
    key,
    tick: shortMonth(it.month),
    says: t('hiring.says', {
      month: shortMonth(it.month),
      needed: fte(it.neededHundredths),
      ...Object.fromEntries(PARTS.map(([id]) => [id, fte(it[`${id}Hundredths`])])),
    }),
    parts: PARTS.map(([id, tone]) => ({ tone, count: Number(it[`${id}Hundredths`]) / 100 })),
    mark: Number(it.neededHundredths) / 100,
  }));
  return (
    <>
      <p className="key small">
        <span>
          <svg aria-hidden="true">
            <path d="M0 5h10" className="level" />
          </svg>
          {t('hiring.needed')}
        </span>
        {PARTS.map(([id, tone]) => (
          <span key={id}>
            <i className={`fill-${tone}`} />
            {t(`hiring.${id}`)}
          </span>
        ))}
      </p>
      <Columns label={t('hiring.chart')} columns={columns} unit={(it) => t('hiring.fte', { count: number(it) })} />
    </>
  );
}

interface MoneyProps {
  of: HiringPlan;
  /** All clients when it is none of the plan's. */
  client: string | undefined;
  pick: (client: string | undefined) => void;
}

export function MoneyByMonth({ of: { months, currency }, client, pick }: MoneyProps): ReactNode {
  const t = useText();
  const name = useNames();
  const { money, number, shortMonth } = usePlanFormats();
  const clients = [...new Set(months.flatMap((it) => it.companies.map((company) => company.companyId)))];
  const part = (month: HiringMonth) => month.companies.find((it) => it.companyId === client) ?? month;
  const columns: Column<HiringMonth>[] = [
    { id: 'month', title: t('hiring.month'), cell: (it) => shortMonth(it.month) },
    {
      id: 'contacts',
      title: t('hiring.contacts'),
      cell: (it) => number(part(it).contactCount),
      figure: true,
      wide: true,
    },
  ];
  const sums: Record<string, ReactNode> = {
    month: t('hiring.total'),
    contacts: number(total(months, (it) => part(it).contactCount)),
  };
  for (const [id, title] of AMOUNTS) {
    const micros = (it: HiringMonth) => part(it).money?.[`${id}Micros`];
    const amount = (value: string | undefined) =>
      value ? <span className={value.startsWith('-') ? 'missed' : undefined}>{money(value, currency)}</span> : '–';
    // A phone has room for two amounts in the hundreds of millions.
    const wide = id === 'cost' || id === 'hiring';
    columns.push({ id, title: t(title), cell: (it) => amount(micros(it)), figure: true, wide });
    sums[id] = amount(totalMicros(months, micros));
  }
  return (
    <section>
      <div className="heading">
        <h2>{t('hiring.money')}</h2>
        {clients.length > 1 && (
          <select
            aria-label={t('hiring.moneyOf')}
            value={client ?? ''}
            onChange={({ target }) => pick(target.value || undefined)}
          >
            <option value="">{t('hiring.allClients')}</option>
            {sortedByName(clients, name).map((it) => (
              <option key={it} value={it}>
                {name(it)}
              </option>
            ))}
          </select>
        )}
      </div>
      <DataTable label={t('hiring.money')} columns={columns} rows={months} id={(it) => it.month} total={sums} />
      <p className="said small quiet">{t('hiring.moneyHow')}</p>
    </section>
  );
}
