import { expect, test } from 'vitest';

import { judgedParts, partsOf } from './shiftParts';

const span = (from, to) => ({ fromMs: String(from), toMs: String(to) });
const shift = (...activities) => ({
  ...span(8, 20),
  activities: activities.map(([kind, from, to]) => ({
    kind: `PLANNED_KIND_${kind}`,
    fromMs: `${from}`,
    toMs: `${to}`,
  })),
});

test('only a gap splits a shift', () => {
  expect(partsOf(shift(['BREAK', 9, 10], ['LEAVE', 18, 20]))).toEqual([span(8, 20)]);
  expect(partsOf(shift(['BREAK', 9, 10], ['GAP', 12, 16]))).toEqual([span(8, 12), span(16, 20)]);
});

test('neither a gap nor leave is judged, nor the time before publication', () => {
  const split = shift(['LEAVE', 11, 17], ['GAP', 12, 16]);
  expect(judgedParts([split], 19, 5)).toEqual([span(8, 11), span(17, 19)]);
  expect(judgedParts([split], 19, 3)).toEqual([span(10, 11), span(17, 19)]);
  expect(judgedParts([split], 14, 3)).toEqual([span(8, 11)]);
  expect(judgedParts([split], 7, 0)).toEqual([]);
});
