/** Two revisions of a period's published figures, side by side. */

import type { Report } from '../../api/reports/reporting';

export type Published = NonNullable<Report['published']>;

export interface Ratio {
  numerator: string;
  denominator: string;
}

export interface Revised {
  /** Empty for the whole company. */
  queueId: string;
  name: string;
  before: Ratio;
  after: Ratio;
}

/** How the server writes a figure that a revision lacks. */
const ABSENT: Ratio = { numerator: '0', denominator: '0' };

export const differs = ({ before, after }: Revised): boolean =>
  before.numerator !== after.numerator || before.denominator !== after.denominator;

/** Every figure of either revision. */
export function compared(earlier: Published, later: Published): Revised[] {
  const all = new Map<string, Revised>();
  for (const [side, { figures }] of [
    ['before', earlier],
    ['after', later],
  ] as const) {
    for (const { queueId, name, numerator, denominator } of figures) {
      const revised = all.get(`${queueId} ${name}`) ?? { queueId, name, before: ABSENT, after: ABSENT };
      revised[side] = { numerator, denominator };
      all.set(`${queueId} ${name}`, revised);
    }
  }
  return [...all.values()];
}

/** What a revision changed against the one before it. */
export const corrections = (of: Published): Revised[] =>
  of.corrections.map((it) => ({
    queueId: it.queueId,
    name: it.name,
    before: { numerator: it.oldNumerator, denominator: it.oldDenominator },
    after: { numerator: it.newNumerator, denominator: it.newDenominator },
  }));
