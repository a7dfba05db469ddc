import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { accuracyQuery, type Accuracy } from '../../api/reports/forecast';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';

/** `beside` is our forecast on only the days and queues of the client's. */
type Score = Accuracy & { source: 'ours' | 'client' | 'beside' };

/** How far the forecasts of the last four weeks were from what came. */
export function TrackRecord({ company, queues }: { company: string; queues: string[] }): ReactNode {
  const t = useText();
  const { percent } = useFormats();
  const read = useQuery(accuracyQuery(company, queues));
  const columns = useMemo((): Column<Score>[] => {
    const share = (
      id: 'day' | 'unadjusted' | 'half' | 'bias' | 'handle',
      of: (it: Score) => number | false,
      wide = false,
    ) => ({
      id,
      title: t(`forecast.error.${id}`),
      cell: (it: Score) => {
        const basisPoints = of(it);
        return basisPoints === false ? '–' : percent(basisPoints / 10_000);
      },
      figure: true,
      wide,
    });
    const made = ({ source, leadDayCount, dayCount }: Score) =>
      source === 'client'
        ? t('forecast.byClientOn', { count: dayCount })
        : t(source === 'ours' ? 'forecast.ahead' : 'forecast.besideClient', { count: leadDayCount, days: dayCount });
    return [
      { id: 'lead', title: t('forecast.made'), cell: made },
      share('day', (it) => it.dayWapeBasisPoints),
      share('unadjusted', (it) => it.source !== 'client' && it.unadjustedDayWapeBasisPoints, true),
      share('half', (it) => it.halfHourlyDayCount > 0 && it.wapeBasisPoints),
      share('handle', (it) => it.handleDayCount > 0 && it.handleWapeBasisPoints, true),
      share('bias', (it) => it.biasBasisPoints, true),
      {
        id: 'range',
        title: t('forecast.inRange'),
        cell: (it) =>
          it.source === 'client' ? '–' : t('forecast.ofDays', { count: it.inRangeDayCount, all: it.dayCount }),
        figure: true,
      },
    ];
  }, [t, percent]);
  const rows = useMemo(() => {
    const { leads = [], clientForecast, besideClientForecast } = read.data ?? {};
    const scores = (source: Score['source'], all: (Accuracy | undefined)[]) =>
      all.flatMap((it): Score[] => (it ? [{ ...it, source }] : []));
    return [
      ...scores('ours', leads),
      ...scores('client', [clientForecast]),
      ...scores('beside', [besideClientForecast]),
    ];
  }, [read.data]);
  if (!read.data) return <Late of={read} />;
  return (
    <>
      <Rows
        title={t('forecast.record')}
        none={t('forecast.noRecord')}
        columns={columns}
        rows={rows}
        id={(it) => it.source + it.leadDayCount}
      />
      {rows.length > 0 && <p className="foot small quiet">{t('forecast.recordHow')}</p>}
    </>
  );
}
