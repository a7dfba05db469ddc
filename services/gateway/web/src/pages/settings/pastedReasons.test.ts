import { expect, test } from 'vitest';

import { withLines } from './pastedReasons';

test('pasted lines join their topics, once each', () => {
  const text = '\nBilling / Refund, partial\r\nBilling/Invoice\n\nRoaming\nNetwork\t3G/4G\n\tOutage\n';
  expect(withLines([{ topic: 'Billing', reasons: ['Invoice'] }], text)).toEqual([
    { topic: 'Billing', reasons: ['Invoice', 'Refund, partial'] },
    { topic: 'Roaming' },
    { topic: 'Network', reasons: ['3G/4G', 'Outage'] },
  ]);
});
