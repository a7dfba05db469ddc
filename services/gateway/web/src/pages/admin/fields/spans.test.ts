import { expect, test } from 'vitest';

import { clauseTest, daysOf, daysText, levelsOf, msOfSpan, readWait, showWait, spanOf } from './spans';

test.each([
  ['0s', 0],
  ['250ms', 250],
  ['1m30s', 90_000],
  ['24h', 86_400_000],
  ['90d', 7_776_000_000],
])('%s is %i ms, both ways', (text, ms) => expect([msOfSpan(text), spanOf(ms)]).toEqual([ms, text]));

test.each([
  ['daily', [0, 1, 2, 3, 4, 5, 6]],
  ['mon-wed,fri', [0, 1, 2, 4]],
  ['sun', [6]],
])('%s names its days, both ways', (text, days) => expect([daysOf(text), daysText(days)]).toEqual([days, text]));

test.each([
  ['skl_a', true],
  ['skl_a >= 6', false],
  ['skl_a 3-5', true],
  ['not skl_b', false],
  ['skl_c or skl_b >= 10', true],
])('an agent with skl_a 5 and skl_b meets %s: %s', (clause, met) =>
  expect(clauseTest(clause)(levelsOf(['skl_a 5', 'skl_b']))).toBe(met),
);

test.each([
  ['1 Ч 30 мин.', '1h30m', '1ч30мин'],
  ['никогда', 'never', 'никогда'],
  ['15m', '15m', '15мин'],
  ['1 5 мин', '1 5m', '1 5мин'],
  ['2 недели', '2 недели', '2 недели'],
])('the wait %s is saved as %s and shown as %s', (typed, saved, shown) => {
  const words = ['д', 'ч', 'мин', 'с', 'мс', 'никогда'];
  expect([readWait(typed, words), showWait(saved, words)]).toEqual([saved, shown]);
});
