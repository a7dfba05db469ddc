import { expect, test } from 'vitest';

import { busySpan, minuteOf, seasonPercent, steps } from './week';

test('a line has a gap where nothing is known', () => {
  expect(steps([undefined, 1, 2, undefined, 3])).toBe('M1 1.0h1V2.0h1M4 3.0h1');
});

test('days are cut to the whole hours in which any has contacts', () => {
  const intervals = Array.from({ length: 96 }, (_, nth) => ({
    forecastHundredths: nth === 33 ? '250' : '0',
    offeredCount: nth === 70 ? '1' : '0',
  }));
  expect(busySpan([{ intervals }])).toEqual([32, 72]);
  expect(busySpan([])).toEqual([0, 96]);
});

test('the hours of the client’s forecast are shown too', () => {
  const intervals = Array.from({ length: 96 }, (_, nth) => ({
    forecastHundredths: '0',
    clientForecastHundredths: nth === 41 ? '250' : '0',
  }));
  expect(busySpan([{ intervals }])).toEqual([40, 44]);
});

test('a season is shown from 2 %', () => {
  expect([0, 9801, 10_199, 9800, 10_200, 13_460].map(seasonPercent)).toEqual([0, 0, 0, -2, 2, 35]);
});

test('a time is read as minutes after midnight', () => {
  expect(['', '09:30'].map(minuteOf)).toEqual([0, 570]);
});
