import { expect, test } from 'vitest';

import { unitPrice } from '../../format/money';
import { millisOf, multiplies, timeOf } from './quantity';

test.each([
  ['15492', '60', { minute: '258.2' }],
  ['6000', '60', { minute: '100' }],
  ['0', '60', { minute: '0' }],
  ['2580.5', '60', { minute: '43', second: '0.5' }],
  ['7', '60', { second: '7' }],
  ['5400', '3600', { hour: '1.5' }],
  ['379361', '3600', { hour: '105', minute: '22', second: '41' }],
  ['-90', '60', { minute: '1.5' }],
  ['90', '30', { second: '90' }],
])('%s s at a price per %s s is written without rounding', (seconds, per, time) => {
  expect(timeOf(millisOf(seconds), per)).toEqual(time);
});

test('a unit price keeps every place', () => {
  const prices = ['0.725', '0.5', '1353.8', '0.0123456789'].map((it) => unitPrice(it, 'EUR', 'en-GB'));
  expect(prices).toEqual(['€0.725', '€0.50', '€1,353.80', '€0.0123456789']);
});

test('an item is shown as a product only when it is one', () => {
  const line = { unit: 'LINE_UNIT_SECOND', unitPrice: '0.725', pricePer: '60' };
  expect(multiplies({ billedMs: '7000', exactAmount: '253750/3' }, line)).toBe(true);
  expect(multiplies({ billedMs: '7000', exactAmount: '84583/1' }, line)).toBe(false);
});
