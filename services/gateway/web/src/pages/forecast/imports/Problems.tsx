import type { ReactNode } from 'react';

import type { IntervalFile, IntervalPlan } from '../../../api/reports/intervalImports';
import { ServerText } from '../../../i18n/text';

export interface PlanProps {
  plan: IntervalPlan;
  /** What the planner has chosen. The server finds the rest from the file. */
  options: IntervalFile;
  change: (next: IntervalFile) => void;
}

/** The problems that one option settles, as `date_order`; with an empty one, those of the file itself. */
export function Problems({ of, option }: { of: IntervalPlan; option: string }): ReactNode {
  return of.problems
    .filter((it) => it.option === option)
    .map(({ message }) => (
      <p key={message} className="problem missed token">
        <ServerText of={message} />
      </p>
    ));
}
