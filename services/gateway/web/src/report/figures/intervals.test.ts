import { expect, test } from 'vitest';

import { causeOf, quartersOf } from './intervals';

const QUARTER = 900_000;

/** A day whose quarter-hours from 02:15 on are given; the forecast is of two weeks. */
function day(...given) {
  const intervals = Array.from({ length: 96 }, (_, index) => {
    const { offered = 0, late = 0, forecast = 0, needed = 0, present = 0 } = given[index - 9] ?? {};
    return {
      fromMs: String(index * QUARTER),
      counts: { offeredCount: offered, serviceLevel: { numerator: offered - late, denominator: offered } },
      forecastHundredths: String(forecast * 100),
      neededAgentCount: needed,
      staffedMs: String(present * QUARTER),
    };
  });
  return { intervals, forecastWeekCount: 2 };
}

const cause = (...given) => causeOf(quartersOf(day(...given), Infinity));

test('a day is cut to the whole hours that have contacts or a forecast', () => {
  const quarters = quartersOf(day({ offered: 1 }, {}, {}, { forecast: 0.5 }), Infinity);
  expect(quarters.map((it) => it.from / QUARTER)).toEqual([8, 9, 10, 11, 12, 13, 14, 15]);
  expect(quartersOf(day(), Infinity)).toEqual([]);
});

test('agents of the running quarter-hour are averaged over the part that has passed', () => {
  expect(quartersOf(day({ offered: 1, present: 1 }), 9.25 * QUARTER)[1].present).toBe(4);
});

test.each([
  ['volume', { offered: 30, late: 12, forecast: 10, needed: 9, present: 4 }],
  ['staffing', { offered: 30, late: 12, forecast: 28, needed: 9, present: 4 }],
  ['bursts', { offered: 30, late: 12, forecast: 10, needed: 9, present: 8.6 }],
  ['unknown', { offered: 30, late: 12, forecast: 10, needed: 9 }],
])('the cause is %s', (kind, quarter) => {
  expect(cause({ offered: 5, late: 1 }, quarter)).toMatchObject({ kind, missed: 13, worst: { from: 10 * QUARTER } });
});

test('a day without late contacts has no cause', () => {
  expect(cause({ offered: 5, needed: 3, present: 1 })).toBeNull();
});
