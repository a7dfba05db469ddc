import type { ReactNode } from 'react';

import type { AgentDay } from '../../../api/desk/day';
import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';

/** The three figures of an agent's day; “–” while they are unknown. */
export function DayFigures({ of }: { of: AgentDay | undefined }): ReactNode {
  const t = useText();
  const breaks = of?.lines.filter((it) => it.activity === 'paused');
  const figures = [
    [t('myDay.handled'), of?.handledCount],
    [t('myDay.aht'), of?.handledCount ? duration(Number(of.handlingMs) / of.handledCount) : undefined],
    [t('myDay.notReady'), breaks && duration(breaks.reduce((sum, it) => sum + Number(it.durationMs), 0))],
  ];
  return (
    <dl className="figures">
      {figures.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value ?? '–'}</dd>
        </div>
      ))}
    </dl>
  );
}
