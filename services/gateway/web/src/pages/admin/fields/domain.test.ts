import { expect, test } from 'vitest';

import { encodedOrigin, readableOrigin } from './domain';

test('a Russian domain is stored as browsers send it, and shown as it was typed', () => {
  for (const typed of ['https://пример.рф', 'https://www.ёлки-палки24.example:8443', 'https://я.испытание']) {
    expect(encodedOrigin(typed)).toBe(new URL(typed).origin);
    expect(readableOrigin(encodedOrigin(typed))).toBe(typed);
  }
  for (const kept of [encodedOrigin('https://sh\u043Ep.example'), 'https://xn--99999999999a.example', 'xn--p1ai9'])
    expect(readableOrigin(kept)).toBe(kept);
});
