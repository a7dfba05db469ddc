import { TYPE } from '@formatjs/icu-messageformat-parser/no-parser.js';
import { expect, test } from 'vitest';

const byFolder = (one, other) => one.replace(/\w+\.json$/, '').localeCompare(other.replace(/\w+\.json$/, ''));

/** The catalogues of each language, in the same order. */
const [english, russian] = [
  import.meta.glob('./**/en.json', { eager: true, import: 'default' }),
  import.meta.glob('./**/ru.json', { eager: true, import: 'default' }),
].map((files) =>
  Object.keys(files)
    .toSorted(byFolder)
    .map((path) => files[path]),
);
const [en, ru] = [Object.assign({}, ...english), Object.assign({}, ...russian)];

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
  expect(russian.map(Object.keys)).toEqual(english.map(Object.keys));
  expect(Object.keys(en)).toEqual(english.flatMap(Object.keys));
});

test.each([
  ['English', en],
  ['Russian', ru],
])('no %s message is empty, and each has the values of the English one', (_, messages) => {
  const wrong = (id) => messages[id].length === 0 || named(messages[id]).join() !== named(en[id]).join();
  expect(Object.keys(en).filter(wrong)).toEqual([]);
});
