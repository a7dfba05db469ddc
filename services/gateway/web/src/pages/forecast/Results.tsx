import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { WhatIfCompany, WhatIfResult } from '../../api/reports/forecast';
import { compareNames } from '../../format/text';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { misses } from './queueLevels';

const AMOUNTS = ['revenue', 'credit', 'cost', 'margin'] as const;

interface Props {
  label: string;
  /** Each alternative with its name. */
  of: [string, WhatIfResult | undefined][];
  /** Without it no money is shown. */
  currency?: string;
}

type Row = WhatIfCompany & { alternative: string; first: boolean };

/** Each client in each alternative, one below the other. */
export function Results({ label, of, currency }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const { number, percent, shortPercent, money } = useFormats();
  const columns = useMemo((): Column<Row>[] => {
    const level = (it: Row) =>
      it.serviceLevelBasisPoints === undefined ? (
        '–'
      ) : (
        <>
          <b className={misses(it) ? 'short missed' : ''}>{percent(it.serviceLevelBasisPoints / 10_000)}</b>
          <span className="small quiet wide">
            {t('forecast.day.range', {
              low: percent(it.lowBasisPoints / 10_000),
              high: percent(it.highBasisPoints / 10_000),
            })}
          </span>
        </>
      );
    const amounts = AMOUNTS.map((id) => ({
      id,
      title: t(`whatIf.${id}`),
      cell: (it: Row) => (it.money ? money(it.money[`${id}Micros`], currency ?? '') : '–'),
      figure: true,
      wide: id !== 'margin',
    }));
    return [
      {
        id: 'client',
        title: t('shell.client'),
        cell: (it) => (it.first ? name(it.companyId) : <span className="unseen">{name(it.companyId)}</span>),
      },
      { id: 'alternative', title: t('whatIf.alternative'), cell: (it) => it.alternative },
      { id: 'level', title: t('column.level'), cell: level, figure: true },
      {
        id: 'target',
        title: t('whatIf.target'),
        cell: (it) => shortPercent(it.targetBasisPoints / 10_000),
        figure: true,
        wide: true,
      },
      {
        id: 'offered',
        title: t('forecast.key.offered'),
        cell: (it) => number(it.offeredCount),
        figure: true,
        wide: true,
      },
      {
        id: 'abandoned',
        title: t('whatIf.abandoned'),
        cell: (it) => number(it.abandonedCount),
        figure: true,
        wide: true,
      },
      {
        id: 'wait',
        title: t('whatIf.wait'),
        cell: (it) => number(Math.round(Number(it.answerWaitMs) / 1000)),
        figure: true,
        wide: true,
      },
      ...(currency ? amounts : []),
    ];
  }, [t, name, number, percent, shortPercent, money, currency]);
  const rows = of
    .flatMap(([alternative, result], nth) =>
      (result?.companies ?? []).map((it) => Object.assign({ alternative, first: nth === 0 }, it)),
    )
    .toSorted((one, other) => compareNames(name(one.companyId), name(other.companyId)));
  return <DataTable label={label} columns={columns} rows={rows} id={(it) => it.companyId + it.alternative} />;
}
