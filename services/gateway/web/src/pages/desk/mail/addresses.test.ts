import { expect, test } from 'vitest';

import { parseAddresses } from './addresses';

test.each([
  ['a@x.example, b@x.example;c@x.example', 'a b c'],
  ['a@x.example\r\nb@x.example\tc@x.example d@x.example,', 'a b c d'],
  ['Ann Lee <a@x.example>, "Marsh, Helen; <Sales>" <b@x.example>', 'a b'],
  ['Marsh, Helen <a@x.example>; Иванов Пётр <b@x.example>', 'a b'],
  ['a@x.example Bob <b@x.example>', 'a b'],
  ['mailto:a@x.example, A@X.example', 'a'],
  ["o'neil+tag@x.example", "o'neil+tag"],
  [' ;, ', ''],
])('%j has its addresses', (text, names) => {
  const valid = names.match(/\S+/g)?.map((it) => `${it}@x.example`) ?? [];
  expect(parseAddresses(text)).toEqual({ valid, invalid: [] });
});

test.each(['helen', 'a@x', 'a@@x.example', 'a@x.example.', 'a b@x.example', 'Ann <a@x.example', '"Ann', 'Ann <>'])(
  '%j is named as it was written',
  (text) => expect(parseAddresses(`b@x.example; ${text}`)).toEqual({ valid: ['b@x.example'], invalid: [text] }),
);
