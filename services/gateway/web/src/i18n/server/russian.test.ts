import { expect, test } from 'vitest';

import { catalogue, translate } from './russian';
import { ARGUMENT } from './translator';

const entries = Object.entries(catalogue);

test('an entry uses only the arguments of its key, and a noun has three forms', () => {
  const wrong = entries.filter(([key, template]) =>
    [...template.matchAll(ARGUMENT)].some(
      ([, index, , forms]) => !key.includes(`{${index}}`) || (forms && forms.split('|').length !== 3),
    ),
  );
  expect(wrong).toEqual([]);
});

test('the message of each entry is left with no English word, keys in backticks aside', () => {
  const english = entries
    .map(([key]) => translate(key.replaceAll(/\{(\d+)\}/g, '4$1')))
    .filter((text) => /(^| )[a-z]{2,}([ ,;]|$)/.test(text.replaceAll(/`[^`]*`/g, '')));
  expect(entries.length).toBeGreaterThan(2000);
  expect(english).toEqual([]);
});
