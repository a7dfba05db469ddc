import { expect, test } from 'vitest';

import { matching, searchBefore, variablesIn } from './variables';

test('variables are words in braces, each named once', () => {
  expect(variablesIn('{сумма} by {refund_date}, {сумма} {} {"a": 1}')).toEqual(['{сумма}', '{refund_date}']);
});

test('a search finds shortcuts first, then titles, then texts', () => {
  const replies = [
    { shortcut: '', title: 'Copy', text: 'Your bill is attached.' },
    { shortcut: '', title: 'Greeting', text: 'Hello.' },
    { shortcut: '', title: 'Bill corrected', text: '' },
    { shortcut: 'bill', title: 'Instalments', text: '' },
  ];
  expect(matching(replies, 'BILL').map((it) => it.title)).toEqual(['Instalments', 'Bill corrected', 'Copy']);
  expect(matching(replies, '')).toEqual(replies);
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
