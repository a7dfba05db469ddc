import { useMemo, type ReactNode } from 'react';

import { useNamed, useNames } from '../../api/names';
import type { WhatIfQueues } from '../../api/reports/forecast';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { misses, worstDay } from './queueLevels';

interface Props {
  by: 'skill' | 'queue';
  /** The rows, in order. */
  scenario: WhatIfQueues[];
  baseline: WhatIfQueues[] | undefined;
}

const idOf = (it: WhatIfQueues) => it.queueIds.join();

/** Each skill or each queue, with the published roster beside the scenario. */
export function QueueResults({ by, scenario, baseline }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const queues = useNamed('', 'que');
  const { number, percent, shortPercent, calendarDay } = useFormats();
  const columns = useMemo((): Column<WhatIfQueues>[] => {
    const published = new Map(baseline?.map((it) => [idOf(it), it]));
    const level = (serviceLevelBasisPoints: number | undefined, { targetBasisPoints }: WhatIfQueues) => {
      if (serviceLevelBasisPoints === undefined) return '–';
      const missed = misses({ serviceLevelBasisPoints, targetBasisPoints });
      return (
        <b className={missed ? 'short missed' : ''}>
          {percent(serviceLevelBasisPoints / 10_000)}
          {missed && <span className="unseen"> {t('whatIf.belowTarget')}</span>}
        </b>
      );
    };
    // Queues of different clients often have the same name.
    const title = (it: WhatIfQueues) => (
      <span className="token">
        {it.name}{' '}
        {by === 'queue' && (
          <span className="small quiet">{name(queues.find(({ id }) => id === idOf(it))?.companyId ?? '')}</span>
        )}
      </span>
    );
    const worst = (it: WhatIfQueues) => {
      const day = worstDay(it);
      if (!day) return '–';
      return (
        <>
          {level(day.serviceLevelBasisPoints, it)} <span className="small quiet">{calendarDay(day.date)}</span>
        </>
      );
    };
    const figure = (id: Parameters<typeof t>[0], cell: (it: WhatIfQueues) => ReactNode, wide = false) => ({
      id,
      title: t(id),
      cell,
      figure: true,
      wide,
    });
    return [
      { id: 'name', title: t(by === 'skill' ? 'whatIf.skill' : 'column.queue'), cell: title },
      figure('whatIf.baseline', (it) => level(published.get(idOf(it))?.serviceLevelBasisPoints, it)),
      figure('whatIf.scenario', (it) => level(it.serviceLevelBasisPoints, it)),
      figure('whatIf.target', (it) => shortPercent(it.targetBasisPoints / 10_000), true),
      ...(scenario.some((it) => it.days.length > 1) ? [figure('whatIf.worstDay', worst)] : []),
      figure('forecast.key.offered', (it) => number(it.offeredCount), true),
      figure('whatIf.abandoned', (it) => number(it.abandonedCount), true),
      figure('whatIf.wait', (it) => number(Math.round(Number(it.answerWaitMs) / 1000)), true),
    ];
  }, [t, name, queues, number, percent, shortPercent, calendarDay, by, scenario, baseline]);
  if (scenario.length === 0) return null;
  const label = t(by === 'skill' ? 'whatIf.bySkill' : 'whatIf.byQueue');
  return (
    <div className="queue-results">
      <h3>{label}</h3>
      <DataTable label={label} columns={columns} rows={scenario} id={idOf} />
    </div>
  );
}
