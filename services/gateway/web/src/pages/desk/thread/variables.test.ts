import { expect, test } from 'vitest';

import { fill, searchBefore } from './variables';

test.each([
  ['Hello {customer}.', { customer: 'Inês' }, 'Hello Inês.', []],
  ['Hello {customer}.', { customer: '' }, 'Hello {customer}.', ['{customer}']],
  ['{сумма} by {refund date}, {сумма}', {}, '{сумма} by {refund date}, {сумма}', ['{сумма}', '{refund date}']],
  ['{customer}, {agent}', { customer: '{agent} $&', agent: 'Vera' }, '{agent} $&, Vera', []],
  ['{constructor} {} {"a": 1}', {}, '{constructor} {} {"a": 1}', ['{constructor}']],
])('%s with %j', (text, values, filled, unfilled) => {
  expect(fill(text, values)).toEqual({ text: filled, unfilled });
});

test.each([
  ['#', ''],
  ['Yes. #счёт', 'счёт'],
  ['Your order #12', undefined],
  ['https://shop.example/#help', undefined],
  ['#bill ', undefined],
])('“%s” searches for %s', (text, search) => {
  expect(searchBefore(text, text.length)).toBe(search);
});
