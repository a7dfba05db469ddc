import { expect, test } from 'vitest';

import { localTime } from './localTime';

test.each([
  ['Europe/Berlin', '17:00'],
  ['Asia/Tokyo', '16 Jan, 01:00'],
  ['Mars/Olympus', '–'],
])('at noon UTC, four hours later in %s is %s', (zone, text) => {
  expect(localTime(Date.UTC(2027, 0, 15, 16), Date.UTC(2027, 0, 15, 12), zone, 'en-GB')).toBe(text);
});
