import { expect, test } from 'vitest';

import { compareNames, matcher } from './text';
import { cityOf } from './time';

test('names match in any case and order, with е for ё', () => {
  expect(matcher('ОТЧЕТ')('Отчёты')).toBe(true);
  expect(matcher('алёна елк')('Е\u0308лкина Алена')).toBe(true);
  expect(matcher('what if')('What-if')).toBe(true);
  expect(matcher('алёна жук')('Ёлкина Алёна')).toBe(false);
});

test('names follow the alphabet, and numbers their value', () => {
  const names = ['Группа 2', 'Группа 10', 'Егоров', 'Ёлкина', 'ершов', 'Жукова'];
  expect(names.toReversed().toSorted(compareNames)).toEqual(names);
});

test('no other file compares or searches names by itself', () => {
  const sources = import.meta.glob<string>(['../**/*.{ts,tsx}', '!../**/*.test.*'], {
    eager: true,
    query: '?raw',
    import: 'default',
  });
  const own =
    /localeCompare|Intl\.Collator|erCase\(\)\s*\.includes|\.includes\((q|query|search|[\w.]+erCase\(\))\)|\b(q|query|search)(\.trim\(\))?\.to\w+erCase|\.(name|title) [<>] /;
  expect(Object.entries(sources).flatMap(([file, text]) => (own.test(text) ? file : []))).toEqual(['./text.ts']);
});

test('a time zone has a Russian name, unless the browser does not know it', () => {
  expect(['Europe/Moscow', 'UTC', 'Mars/Base'].map((it) => cityOf(it, 'ru'))).toEqual(['Москва', 'UTC', 'Base']);
});
