import { expect, test } from 'vitest';

import { judgedMonth, monthText } from '../overview/judged';
import { periodBefore, periodOf } from './period';

const ZONE = 'Europe/Berlin';
const NOW = Date.parse('2027-03-31T22:30:00Z');

test.each([
  ['2027-03-08', '2027-03-14', '2027-03-01', '2027-03-07'],
  ['2027-03-01', '2027-03-01', '2027-02-28', '2027-02-28'],
  ['2027-03-01', '2027-03-31', '2027-02-01', '2027-02-28'],
  ['2027-02-01', '2027-02-28', '2027-01-01', '2027-01-31'],
])('before %s to %s comes %s to %s', (from, to, ...expected) => {
  const before = periodBefore(periodOf({ from, to }, ZONE, NOW), ZONE);
  expect([String(before.from), String(before.to)]).toEqual(expected);
});

test.each([
  [undefined, '2027-04', false],
  ['2027-03', '2027-03', true],
  ['2027-04', '2027-04', false],
  ['2031-01', '2027-04', false],
  ['2027-13', '2027-04', false],
])('the month %s in an address judges %s', (asked, month, past) => {
  const found = judgedMonth(asked, ZONE, NOW);
  expect([monthText(found.first), found.past]).toEqual([month, past]);
});

const first = (now: string, from?: string) =>
  String(periodOf({ period: 'lastMonth', from }, 'UTC', Date.parse(now)).from);

test('a named period moves with the date, and dates take precedence', () => {
  expect([first('2026-12-31'), first('2027-01-01')]).toEqual(['2026-11-01', '2026-12-01']);
  expect(first('2027-01-01', '2026-12-24')).toBe('2026-12-24');
});
