import { expect, test } from 'vitest';

import { faultOf } from './kinds';

test('an access code has up to 64 DTMF digits and pauses', () => {
  const usable = ['4711', '12-34 56,,*#D', '1 '.repeat(64)];
  expect(usable.map((it) => faultOf('code', it))).toEqual([undefined, undefined, undefined]);
  for (const it of ['secret', '12a', '-', '{code}', '1'.repeat(65)])
    expect(faultOf('account', it)).toBe('secret.notDigits');
});
