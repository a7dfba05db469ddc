import { expect, test } from 'vitest';

import { holidayOf, rangeText, withoutYears } from './holiday';

test.each([
  ['2027-05-10', { kind: 'once', first: '2027-05-10', last: '' }],
  ['..2027-05-10', { kind: 'once', first: '', last: '2027-05-10' }],
  ['02-29', { kind: 'yearly', days: 'Feb 29' }],
  [withoutYears(rangeText('2026-12-31', '2027-01-08')), { kind: 'yearly', days: 'Dec 31 – Jan 8' }],
  ['easter', { kind: 'easter', offset: 0 }],
  ['easter-2', { kind: 'easter', offset: -2 }],
])('the holiday %s is understood', (text, expected) => {
  expect(holidayOf(text, 'en-US')).toEqual(expected);
});
