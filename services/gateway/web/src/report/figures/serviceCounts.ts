/** The ratios of the server's counts. Each is `undefined` when there was nothing to measure. */

import type { ServiceCounts } from '../../api/reports/intraday';

type Field = (counts: ServiceCounts) => string | undefined;

const sum = (all: ServiceCounts[], field: Field) => all.reduce((total, it) => total + Number(field(it) ?? 0), 0);

function ratio(all: ServiceCounts[], above: Field, below: Field): number | undefined {
  const count = sum(all, below);
  return count > 0 ? sum(all, above) / count : undefined;
}

/** The figures of one or several queues or intervals together. */
export function figuresOf(...counts: (ServiceCounts | undefined)[]) {
  const all = counts.filter((it) => it !== undefined);
  return {
    offered: sum(all, (it) => it.offeredCount),
    abandoned: sum(all, (it) => it.abandonedCount),
    /** The contacts that count against the service level. */
    missed: sum(all, (it) => it.serviceLevel?.denominator) - sum(all, (it) => it.serviceLevel?.numerator),
    level: ratio(
      all,
      (it) => it.serviceLevel?.numerator,
      (it) => it.serviceLevel?.denominator,
    ),
    abandonRate: ratio(
      all,
      (it) => it.abandonedCount,
      (it) => it.offeredCount,
    ),
    asa: ratio(
      all,
      (it) => it.answeredWaitMs,
      (it) => it.answeredCount,
    ),
    // A contact counts as handled before its time is known.
    aht:
      ratio(
        all,
        (it) => it.handleMs,
        (it) => it.handledCount,
      ) || undefined,
  };
}

export type ServiceFigures = ReturnType<typeof figuresOf>;

/** A figure as text, and “–” for none. */
export const shown = (value: number | undefined, write: (value: number) => string): string =>
  value === undefined ? '–' : write(value);
