import { expect, onTestFinished, test, vi } from 'vitest';

import { formats } from './text';

test('a date has its year when it is over half a year away', () => {
  vi.setSystemTime('2027-01-01T12:00Z');
  onTestFinished(() => void vi.useRealTimers());
  const { dayTime, time, weekday } = formats('en-GB', 'UTC');
  const [lastYear, yesterday] = ['2026-01-01T08:37Z', '2026-12-31T08:37Z'].map(Date.parse);
  expect(weekday(lastYear)).toBe('01/01/2026');
  expect([dayTime(lastYear), dayTime(yesterday), time(lastYear)]).toEqual([
    '1 Jan 2026, 08:37',
    '31 Dec, 08:37',
    '08:37',
  ]);
});
