import { expect, test } from 'vitest';

import { chargedMs } from './increments';

test.each([
  [{ increment: '6s' }, 188_700, 192_000],
  [{ increment: '1m' }, 30_000, 60_000],
  [{ increment: '1m' }, 120_000, 120_000],
  [{ increment: '1m' }, 361_050, 420_000],
  [{ increment: '1m', first_increment: '1s' }, 361_050, 421_000],
  [{ increment: '1m', rounding: 'nearest' }, 89_000, 60_000],
  [{ increment: '1m', seconds: 'down' }, 60_900, 60_000],
  [{ short: '10s' }, 9_000, 0],
])('%j charges %i ms as %i ms', (price, counted, charged) => expect(chargedMs(price, counted)).toBe(charged));
