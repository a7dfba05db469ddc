import { expect, test } from 'vitest';

import { boundedOffset } from './clock';

test.each([
  ['a right clock stays', 0, 1020, 1050, 0],
  ['a fast clock is set back', 0, -298_980, 1050, -299_980],
  ['a slow clock is set forward', 0, 301_020, 1050, 299_970],
  ['a slow answer changes nothing', 300_000, 301_020, 61_000, 300_000],
  ['a clock that was set right loses its offset', 300_000, 1020, 1050, 20],
])('%s', (_, offset, serverAt, receivedAt, expected) => {
  expect(boundedOffset(offset, serverAt, 1000, receivedAt)).toBe(expected);
});
