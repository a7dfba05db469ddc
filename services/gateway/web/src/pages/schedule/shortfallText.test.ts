import { expect, onTestFinished, test, vi } from 'vitest';

import { formats } from '../../i18n/text';
import { spanEnds, whollyUnstaffed } from './shortfallText';

const span = (from: string, to: string) => ({
  fromMs: String(Date.parse(`2027-01-${from}+01:00`)),
  toMs: String(Date.parse(`2027-01-${to}+01:00`)),
});

test.each([
  ['16T10:00', '16T13:00', 'Sat 10:00', '13:00'],
  ['16T22:00', '17T06:00', 'Sat 22:00', 'Sun 06:00'],
  ['16T23:00', '17T00:30', 'Sat 23:00', 'Sun 00:30'],
  ['11T00:00', '18T00:00', 'Mon 11 Jan 00:00', 'Mon 18 Jan 00:00'],
])('a span from %s to %s names its days in the zone of the view', (start, end, from, to) => {
  // A date that is far away gets its year.
  vi.setSystemTime('2027-01-08');
  onTestFinished(() => void vi.useRealTimers());
  expect(spanEnds(span(start, end), formats('en-GB', 'Europe/Berlin'))).toEqual({ from, to });
});

test('a shortfall with an agent for one quarter-hour is not wholly unstaffed', () => {
  const hour = span('16T10:00', '16T11:00');
  expect(whollyUnstaffed({ ...hour, unstaffedMs: '3600000' })).toBe(true);
  expect(whollyUnstaffed({ ...hour, unstaffedMs: '2700000' })).toBe(false);
});
