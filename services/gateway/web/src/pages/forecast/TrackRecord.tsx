import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { accuracyQuery, type Accuracy } from '../../api/reports/forecast';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';

/** How far the forecasts of the last four weeks were from what came. */
export function TrackRecord({ company, queues }: { company: string; queues: string[] }): ReactNode {
  const t = useText();
  const { percent } = useFormats();
  const read = useQuery(accuracyQuery(company, queues));
  const columns = useMemo((): Column<Accuracy>[] => {
    const share = (
      id: 'day' | 'unadjusted' | 'half' | 'bias' | 'handle',
      of: (it: Accuracy) => number,
      wide = false,
    ) => ({
      id,
      title: t(`forecast.error.${id}`),
      cell: (it: Accuracy) => percent(of(it) / 10_000),
      figure: true,
      wide,
    });
    return [
      { id: 'lead', title: t('forecast.made'), cell: (it) => t('forecast.ahead', { count: it.leadDayCount }) },
      share('day', (it) => it.dayWapeBasisPoints),
      share('unadjusted', (it) => it.unadjustedDayWapeBasisPoints, true),
      share('half', (it) => it.wapeBasisPoints),
      share('handle', (it) => it.handleWapeBasisPoints, true),
      share('bias', (it) => it.biasBasisPoints, true),
      {
        id: 'range',
        title: t('forecast.inRange'),
        cell: (it) => t('forecast.ofDays', { count: it.inRangeDayCount, all: it.dayCount }),
        figure: true,
      },
    ];
  }, [t, percent]);
  if (!read.data) return <Late of={read} />;
  return (
    <>
      <Rows
        title={t('forecast.record')}
        none={t('forecast.noRecord')}
        columns={columns}
        rows={read.data.leads}
        id={(it) => String(it.leadDayCount)}
      />
      {read.data.leads.length > 0 && <p className="foot small quiet">{t('forecast.recordHow')}</p>}
    </>
  );
}
