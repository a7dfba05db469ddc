import './quality.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { bonusesOf, kpisQuery } from '../../api/quality/figures';
import { Missing } from '../../app/routes/Missing';
import { SettingsLink } from '../../app/routes/SettingsLink';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { decimal, exact } from '../../format/money';
import { sortedByName } from '../../format/text';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';
import { Failed } from '../../parts/Why';
import { csv, download } from '../admin/lists/download';
import { KpiParts } from './KpiParts';
import { MonthSelect, useMonths } from './MonthSelect';

const PAGE = '/quality/kpis';

/** The KPIs and bonuses of a month. */
export function Kpis(): ReactNode {
  const t = useText();
  useTitle(t('kpi.title'));
  const [search, navigate, months] = [useSearch({ from: PAGE }), useNavigate({ from: PAGE }), useMonths()];
  const month = search.month ?? months[0] ?? '';
  const [name, { number, money }, allowed, pays] = [useNames(), useFormats(), useMay('kpis'), useMay('margins')];
  const read = useQuery({ ...kpisQuery(month), enabled: allowed });
  const payroll = useMutation({
    mutationFn: async () => {
      const rows = (await bonusesOf(month)).map((it) => {
        const { amountMicros = '0', currency = '' } = it.amount ?? {};
        // An amount is no user's text, so a negative one keeps its sign and stays a number.
        const line = csv(
          [[it.agentId, it.staffNumber, name(it.agentId), it.month, String(it.revision), currency]],
          ',',
        );
        return `${line.slice(1, -2)},${decimal(exact(amountMicros), 6)}\r\n`;
      });
      // Payroll software reads this file, so it is the same in every language.
      const head = csv([['agent_id', 'staff_number', 'name', 'earned_in', 'revision', 'currency', 'amount']], ',');
      download(`bonuses-${month}.csv`, head + rows.join(''));
    },
  });
  if (!allowed) return <Missing />;
  const chosen = read.data?.find((it) => it.agentId === search.agent);
  return (
    <main id="main" className="page quality">
      <div className="heading">
        <h1>{t('kpi.title')}</h1>
        <div className="acts">
          <SettingsLink to="scorecards" />
          {pays && (
            <button
              type="button"
              disabled={!read.data?.some((it) => it.statement?.revision)}
              onClick={() => payroll.mutate()}
            >
              {t('kpi.payroll')}
            </button>
          )}
          <MonthSelect value={month} pick={(it) => void navigate({ search: { month: it } })} />
        </div>
      </div>
      <Late of={read} />
      <Failed of={payroll} />
      {chosen && (
        <section>
          <h2>{name(chosen.agentId)}</h2>
          <KpiParts of={chosen} />
        </section>
      )}
      {read.data && (
        <Rows
          title={t('scoring.agents')}
          none={t('kpi.none')}
          rows={sortedByName(read.data, (it) => name(it.agentId))}
          id={(it) => it.agentId}
          columns={[
            {
              id: 'agent',
              title: t('column.agent'),
              cell: (it) => (
                <Link to={PAGE} search={{ month, agent: it.agentId }} data-row="">
                  {name(it.agentId)}
                </Link>
              ),
              by: (it) => name(it.agentId),
            },
            { id: 'card', title: t('kpi.scorecard'), cell: (it) => it.statement?.scorecard?.title, wide: true },
            {
              id: 'state',
              title: t('term.state'),
              cell: (it) => t('kpi.state', { revision: it.statement?.revision ?? 0 }),
              wide: true,
            },
            {
              id: 'kpi',
              title: 'KPI',
              cell: (it) => (it.kpiHundredths === undefined ? '–' : number(it.kpiHundredths / 100)),
              by: (it) => it.kpiHundredths ?? -1,
              figure: true,
            },
            {
              id: 'bonus',
              title: t('kpi.bonus'),
              cell: ({ bonus }) => (bonus ? money(bonus.amountMicros, bonus.currency) : '–'),
              figure: true,
            },
          ]}
        />
      )}
    </main>
  );
}
