/** Selects and orders the service levels of a what-if's skills and queues. */

import type { WhatIfDay, WhatIfQueues, WhatIfResult } from '../../api/reports/forecast';
import { compareNames } from '../../format/text';

interface Level {
  serviceLevelBasisPoints?: number | undefined;
}
type Judged = Level & { targetBasisPoints: number };

const played = (it: Level) => it.serviceLevelBasisPoints !== undefined;
/** Without contacts there is no level, and nothing is missed. */
const levelOf = (it: Level) => it.serviceLevelBasisPoints ?? Number.MAX_SAFE_INTEGER;
const marginOf = (it: Judged) => levelOf(it) - it.targetBasisPoints;

export const misses = (it: Judged): boolean => marginOf(it) < 0;

export const worstDay = (it: Pick<WhatIfQueues, 'days'>): WhatIfDay | undefined =>
  it.days.filter(played).toSorted((one, other) => levelOf(one) - levelOf(other))[0];

export const worstFirst = (rows: WhatIfQueues[]): WhatIfQueues[] =>
  rows.toSorted((one, other) => marginOf(one) - marginOf(other) || compareNames(one.name, other.name));

/** The skills and the queues, furthest below their targets first. A list that only repeats another table is empty. */
export function breakdownOf(result: WhatIfResult | undefined): Record<'skills' | 'queues', WhatIfQueues[]> {
  const { companies = [], skills = [], queues = [] } = result ?? {};
  // Each queue has one client and one skill, so only a longer list divides them further.
  const finer = queues.filter(played).length > Math.max(companies.filter(played).length, skills.filter(played).length);
  return { skills: skills.length > 1 ? worstFirst(skills) : [], queues: finer ? worstFirst(queues) : [] };
}
