import { readFileSync } from 'node:fs';

import { expect, test } from 'vitest';

import { duration, preciseDuration } from './duration';
import { decimal, exact, exactMoney, money, sum } from './money';
import { maskedPhone, phone } from './names';
import { dateOf, startOfStep, startsOfSteps } from './time';
import { readAmount, readPayment } from './typed';

const plain = (text) => text.replace(/[\u00a0\u202f]/g, ' ');

test.each([
  [0, '0:00'],
  [999, '0:00'],
  [19_999, '0:19'],
  [246_000, '4:06'],
  [3_846_000, '1:04:06'],
  [-5, '0:00'],
])('%i ms are %s', (ms, text) => expect(duration(ms)).toBe(text));

test('tenths have the mark of the language', () => {
  expect(preciseDuration(188_799, ',')).toBe('3:08,7');
});

test.each([
  ['38040610000', 'EUR', 'en', '€38,040.61'],
  ['38040610000', 'EUR', 'ru', '38 040,61 €'],
  ['-12480000', 'EUR', 'en', '-€12.48'],
  ['5000000', 'JPY', 'en', '¥5'],
  // More than a float holds.
  ['9223372036854775807', 'EUR', 'en', '€9,223,372,036,854.78'],
  ['0', 'EUR', 'en', '€0.00'],
  ['0', '', 'en', '–'],
])('%s micro-units of %s in %s are %s', (micros, currency, locale, text) => {
  expect(plain(money(micros, currency, locale))).toBe(text);
});

test('an exact amount keeps what the currency would round away', () => {
  expect(exactMoney(exact('1856000/1'), 'EUR', 'en')).toBe('€1.856');
  expect(exactMoney(exact('25000000/3'), 'EUR', 'en', 6)).toBe('€8.333333');
  expect(exactMoney(exact('12000/1'), 'EUR', 'en', 6)).toBe('€0.012');
});

test('thirds add up to a whole', () => {
  const third = exact('1000000/3');
  expect(decimal(sum([third, third, third]), 6)).toBe('1.000000');
  expect(decimal(sum([exact('1/2'), exact('1/3')]), 6)).toBe('0.000001');
  expect(decimal(sum([]), 2)).toBe('0.00');
});

test('half a unit is rounded away from zero, and nothing is no minus', () => {
  expect(decimal(exact('5000/1'), 2)).toBe('0.01');
  expect(decimal(exact('-5000/1'), 2)).toBe('-0.01');
  expect(decimal(exact('-4999/1'), 2)).toBe('0.00');
  expect(decimal(exact('1500000/1'), 0)).toBe('2');
});

test.each([
  ['+491713920007', '+49 1713920007', '+49 171 39 ··· 07'],
  ['+74951234567', '+7 495 123 4567', '+7 495 12 ··· 67'],
  ['+35312345678', '+353 12345678', '+353 123 45 ··· 78'],
  ['anonymous', 'anonymous', 'anonymous'],
  ['', '', ''],
])('%s is written %s', (number, whole, masked) => {
  expect([phone(number), maskedPhone(number)]).toEqual([whole, masked]);
});

const starts = (text, step, zone) => new Date(startOfStep(Date.parse(text), step, zone, 'en-GB')).toISOString();

test('days and hours follow the zone’s clocks', () => {
  expect(starts('2026-12-20T23:40:00Z', 'day', 'Europe/Berlin')).toBe('2026-12-20T23:00:00.000Z');
  expect(starts('2026-12-20T23:40:00Z', 'day', 'America/New_York')).toBe('2026-12-20T05:00:00.000Z');
  // Half an hour off.
  expect(starts('2026-12-20T10:15:00Z', 'hour', 'Asia/Kolkata')).toBe('2026-12-20T09:30:00.000Z');
  // The day the clocks go back has 25 hours, and its third hour comes twice.
  expect(starts('2026-10-25T22:59:00Z', 'day', 'Europe/Berlin')).toBe('2026-10-24T22:00:00.000Z');
  expect(starts('2026-10-25T00:30:00Z', 'hour', 'Europe/Berlin')).toBe('2026-10-25T00:00:00.000Z');
  expect(starts('2026-10-25T01:30:00Z', 'hour', 'Europe/Berlin')).toBe('2026-10-25T01:00:00.000Z');
  expect(starts('2026-12-20T10:59:59Z', 'quarter', 'Europe/Berlin')).toBe('2026-12-20T10:45:00.000Z');
  expect(starts('2026-12-20T10:59:59Z', 'month', 'Europe/Berlin')).toBe('2026-11-30T23:00:00.000Z');
  // A Sunday: the week began on Monday here.
  expect(starts('2026-12-20T10:59:59Z', 'week', 'Europe/Berlin')).toBe('2026-12-13T23:00:00.000Z');
});

test('steps follow each other without a gap, over changes of the clocks too', () => {
  const days = startsOfSteps(
    Date.parse('2026-10-24T10:00Z'),
    Date.parse('2026-10-27T00:00Z'),
    'day',
    'Europe/Berlin',
    'en',
  );
  expect(days.map((at) => new Date(at).toISOString().slice(5, 13))).toEqual([
    '10-23T22',
    '10-24T22',
    '10-25T23',
    '10-26T23',
  ]);
  const hours = startsOfSteps(
    Date.parse('2026-03-28T23:00Z'),
    Date.parse('2026-03-29T22:00Z'),
    'hour',
    'Europe/Berlin',
    'en',
  );
  expect(hours).toHaveLength(23);
  const months = startsOfSteps(Date.parse('2026-01-31T10:00Z'), Date.parse('2026-04-01T00:00Z'), 'month', 'UTC', 'en');
  expect(months.map((at) => new Date(at).getUTCMonth())).toEqual([0, 1, 2]);
});

test('what is no day of the calendar is no date', () => {
  expect(dateOf('2026-12-21')?.toString()).toBe('2026-12-21');
  for (const text of ['2026-02-30', '2026-2-3', 'today', '', undefined]) expect(dateOf(text)).toBeNull();
});

const AMOUNTS = readFileSync(new URL('../../../../../crates/tables/src/amounts.tsv', import.meta.url), 'utf8')
  .split('\n')
  .filter((row) => row && !row.startsWith('#'))
  .map((row) => row.split('\t'));

test.each(AMOUNTS)('the typed sum %j in %s is %s', (text, currency, expected) => {
  const read = readPayment(text, currency);
  expect(read.problem ?? String(read.micros)).toBe(expected);
});

test('a price may have three decimals after the mark of its language', () => {
  expect(readAmount('1,125', 'EUR', ',').decimal).toBe('1.125');
  expect(readAmount('1.125', 'EUR', ',').problem).toBe('ambiguous');
  expect(readAmount('(1 200,50 €)', 'EUR', ',').decimal).toBe('-1200.50');
});
