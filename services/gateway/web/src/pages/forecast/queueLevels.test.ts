import { expect, test } from 'vitest';

import type { WhatIfQueues, WhatIfResult } from '../../api/reports/forecast';
import { breakdownOf, misses, worstDay } from './queueLevels';

const row = (name: string, serviceLevelBasisPoints?: number, targetBasisPoints = 8000) =>
  ({ name, serviceLevelBasisPoints, targetBasisPoints }) as WhatIfQueues;
const rows = (count: number) => Array.from({ length: count }, (_, nth) => row(String(nth), 9000));
const resultOf = (lists: Record<string, WhatIfQueues[]>) => lists as unknown as WhatIfResult;

test('the skill furthest below its own target is first, and one without contacts is last', () => {
  const all = [row('idle'), row('met', 8000), row('low', 6000, 6500), row('strict', 8500, 9500), row('none', 0)];
  const { skills } = breakdownOf(resultOf({ skills: all }));
  expect(skills.map((it) => it.name)).toEqual(['none', 'strict', 'low', 'met', 'idle']);
  expect(skills.map(misses)).toEqual([true, true, true, false, false]);
});

test.each([
  [1, 1, 1, 0, 0],
  [1, 1, 2, 0, 2],
  [1, 2, 2, 2, 0],
  [2, 1, 2, 0, 0],
  [2, 2, 3, 2, 3],
])('%i clients, %i skills and %i queues give %i and %i rows', (companies, skills, queues, ...counts) => {
  const shown = breakdownOf(resultOf({ companies: rows(companies), skills: rows(skills), queues: rows(queues) }));
  expect([shown.skills.length, shown.queues.length]).toEqual(counts);
});

test('the worst day is one with contacts', () => {
  const days = [undefined, 9000, 0, 0].map(
    (it, nth) => ({ date: `2027-01-1${nth}`, serviceLevelBasisPoints: it }) as WhatIfQueues['days'][0],
  );
  expect(worstDay({ days })?.date).toBe('2027-01-12');
  expect(worstDay({ days: days.slice(0, 1) })).toBeUndefined();
});
