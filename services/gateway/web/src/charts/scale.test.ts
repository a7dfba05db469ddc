import { expect, test } from 'vitest';

import { linear, spaced } from './scale';

test.each([
  [[0, 24], 3, [0, 10, 20]],
  [[0, 4], 3, [0, 1, 2, 3, 4]],
  [[0, 778], 3, [0, 200, 400, 600]],
  [[0.573, 0.866], 4, [0.6, 0.7, 0.8]],
  [[0.79, 0.81], 4, [0.79, 0.795, 0.8, 0.805, 0.81]],
  [[5, 5], 4, []],
] as [[number, number], number, number[]][])(
  'between %j there are about %i round figures',
  (range, count, expected) => {
    expect(linear(range, [0, 1]).ticks(count)).toEqual(expected);
  },
);

test('figures stand where they belong, and those beyond an end at it', () => {
  const y = linear([0, 10], [100, 0]);
  expect([0, 2.5, 10, 12, -1].map(y)).toEqual([100, 75, 0, 0, 100]);
  expect(linear([3, 3], [100, 0])(3)).toBe(100);
});

test.each([
  ['07:00', [0, 1, 2, 3, 4]],
  ['07:00 AM', [0, 2, 4]],
])('labels such as %s keep apart', (tick, expected) => {
  const hours = Array.from({ length: 5 }, () => ({ tick }));
  expect(spaced(hours, 53).map(([, index]) => index)).toEqual(expected);
});
