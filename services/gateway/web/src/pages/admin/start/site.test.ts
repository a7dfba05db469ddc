import { expect, test } from 'vitest';

import { originsOf } from './site';

test.each([
  ['Shop.example', ['https://shop.example', 'https://www.shop.example']],
  ['help.shop.example/faq?a=1', ['https://help.shop.example']],
  ['http://127.0.0.1:8080/', ['http://127.0.0.1:8080']],
  ['https://пример.example', ['https://xn--e1afmkfd.example']],
  ['my shop', []],
  ['shop', []],
  ['anna@shop.example', []],
  ['ftp://shop.example', []],
])('the site “%s” has the origins %j', (typed, origins) => expect(originsOf(typed)).toEqual(origins));
