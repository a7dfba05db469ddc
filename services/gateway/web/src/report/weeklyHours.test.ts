import { expect, test } from 'vitest';

import { weeklyHours } from './weeklyHours';

const on = (days, fromMinute, toMinute) => days.map((weekday) => ({ weekday, fromMinute, toMinute }));

test('consecutive weekdays with the same hours are one entry, and a gap ends it', () => {
  const hours = [...on([1, 2, 3, 5], 1200, 1440), ...on([1, 2, 3, 5], 0, 390), ...on([6, 7], 0, 1440)];
  expect(weeklyHours(hours)).toEqual([
    { firstDay: 1, lastDay: 3, times: '00:00–06:30, 20:00–24:00' },
    { firstDay: 5, lastDay: 5, times: '00:00–06:30, 20:00–24:00' },
    { firstDay: 6, lastDay: 7, times: '00:00–24:00' },
  ]);
});
