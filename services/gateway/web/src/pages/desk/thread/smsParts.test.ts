import { expect, test } from 'vitest';

import { smsParts } from './smsParts';

test.each([
  ['160 letters', 'a'.repeat(160), 1, 0],
  ['161 letters', 'a'.repeat(161), 2, 145],
  ['159 letters and a euro sign', `${'a'.repeat(159)}€`, 2, 145],
  ['a euro sign at the border of a part', `${'a'.repeat(152)}€${'a'.repeat(152)}`, 3, 152],
  ['70 Cyrillic letters', 'я'.repeat(70), 1, 0],
  ['71 Cyrillic letters', 'я'.repeat(71), 2, 63],
  ['an emoji at the border of a part', `${'я'.repeat(66)}🙂${'я'.repeat(66)}`, 3, 66],
])('%s', (_, text, count, left) => {
  expect(smsParts(text)).toEqual({ count, left });
});
