import type { ReactNode } from 'react';

import type { Kpi } from '../../api/quality/figures';
import { useResultNames } from '../../api/names';
import { Text, useFormats, useText } from '../../i18n/text';
import { DataTable } from '../../parts/DataTable';

/** The name of a KPI's metric, and a value of it in hundredths. */
export function useKpiText() {
  const t = useText();
  const { number, shortPercent } = useFormats();
  return {
    metric: (metric: string) => t('scoring.metric', { metric: metric.replace('KPI_METRIC_', '').toLowerCase() }),
    value: (metric: string, hundredths: number | string | undefined) => {
      if (hundredths === undefined) return '–';
      return metric === 'KPI_METRIC_RESULTS'
        ? number(Number(hundredths) / 100)
        : shortPercent(Number(hundredths) / 10_000);
    },
  };
}

/** How a KPI came about, with every number that its arithmetic uses. */
export function KpiParts({ of }: { of: Kpi }): ReactNode {
  const t = useText();
  const [{ metric, value }, { number, money, month }] = [useKpiText(), useFormats()];
  const { scorecard, revision = 0, qualityMonthCount, payable, payrollMonth = '' } = of.statement ?? {};
  const rows = scorecard?.parts.map((part, index) => ({ index, part, result: of.parts[index] })) ?? [];
  const measured = rows.filter((it) => it.result?.valueHundredths !== undefined);
  const points = (row: (typeof rows)[number]) => number((row.result?.pointHundredths ?? 0) / 100);
  const sum = measured.map((it) => `${it.part.weight} × ${points(it)}`).join(' + ');
  const resultName = useResultNames('');
  const weights = measured.reduce((all, it) => all + it.part.weight, 0);
  const amount = (it: { amountMicros: string; currency: string }) => money(it.amountMicros, it.currency);
  return (
    <>
      <p className="lead">
        {of.kpiHundredths === undefined ? (
          t(qualityMonthCount === 0 ? 'kpi.tooFew' : 'kpi.unmeasured', { count: scorecard?.evaluationCountMin ?? 0 })
        ) : (
          <Text id="kpi.sum" values={{ kpi: <b>{number(of.kpiHundredths / 100)}</b>, sum, weights }} />
        )}{' '}
        {of.bonus && scorecard?.bonus && (
          <Text id="kpi.earns" values={{ bonus: <b>{amount(of.bonus)}</b>, full: amount(scorecard.bonus) }} />
        )}
      </p>
      <DataTable
        label={t('kpi.parts')}
        rows={rows}
        id={(it) => String(it.index)}
        columns={[
          {
            id: 'metric',
            title: t('scoring.figure'),
            cell: ({ part }) => [metric(part.metric), ...part.wrapUpCodes.map(resultName)].join(' · '),
          },
          {
            id: 'value',
            title: t('kpi.value'),
            cell: (it) => value(it.part.metric, it.result?.valueHundredths),
            figure: true,
          },
          {
            id: 'floor',
            title: t('kpi.floor'),
            cell: ({ part }) => value(part.metric, part.floorHundredths),
            figure: true,
          },
          {
            id: 'target',
            title: t('kpi.target'),
            cell: ({ part }) => value(part.metric, part.targetHundredths),
            figure: true,
          },
          {
            id: 'points',
            title: t('kpi.points'),
            cell: (it) => (measured.includes(it) ? points(it) : '–'),
            figure: true,
          },
          { id: 'weight', title: t('kpi.weight'), cell: (it) => it.part.weight, figure: true, wide: true },
        ]}
      />
      <p className="small quiet said">
        {t('kpi.rule')} {qualityMonthCount === 3 && t('kpi.threeMonths')} {revision === 0 && t('kpi.provisional')}
        {revision > 1 && payable && t('kpi.restated', { amount: amount(payable), month: month(payrollMonth) })}
      </p>
    </>
  );
}
