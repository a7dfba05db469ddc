import { TYPE } from '@formatjs/icu-messageformat-parser/no-parser.js';
import { expect, test } from 'vitest';

import firstEn from './en.json';
import moreEn from './more/en.json';
import moreRu from './more/ru.json';
import firstRu from './ru.json';
import setupEn from './setup/en.json';
import setupRu from './setup/ru.json';
import staffEn from './staff/en.json';
import staffRu from './staff/ru.json';

const [en, ru] = [
  { ...firstEn, ...moreEn, ...staffEn, ...setupEn },
  { ...firstRu, ...moreRu, ...staffRu, ...setupRu },
];

/** The names of the values that a message uses, in plurals too. */
function values(parts, found = new Set()) {
  for (const part of parts) {
    if (part.type !== TYPE.literal && part.type !== TYPE.pound && part.type !== TYPE.tag) found.add(part.value);
    for (const option of Object.values(part.options ?? {})) values(option.value, found);
    if (part.children) values(part.children, found);
  }
  return found;
}

const named = (message) => [...values(message)].toSorted();

test('both languages have the same messages', () => {
  expect(Object.keys(firstRu)).toEqual(Object.keys(firstEn));
  expect(Object.keys(moreRu)).toEqual(Object.keys(moreEn));
  expect(Object.keys(staffRu)).toEqual(Object.keys(staffEn));
  expect(Object.keys(setupRu)).toEqual(Object.keys(setupEn));
  expect(Object.keys(en)).toEqual([firstEn, moreEn, staffEn, setupEn].flatMap((part) => Object.keys(part)));
});

test.each(Object.keys(en))('%s has the same values in both languages', (id) => {
  expect(ru[id].length).toBeGreaterThan(0);
  expect(named(ru[id])).toEqual(named(en[id]));
});
