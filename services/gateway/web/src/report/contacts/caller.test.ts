import { expect, test, vi } from 'vitest';

import { isWebCall } from './caller';

vi.mock('../../i18n/text', () => ({}));

test('only an inbound call of a company without any number is a web call', () => {
  const call = { channel: 'voice', origin: 'inbound', companyId: 'cmp_harbour', caller: '', dialled: '' };
  expect(isWebCall(call)).toBe(true);
  for (const other of [{ dialled: '+442079460100' }, { companyId: '' }, { channel: 'chat' }, { origin: 'callback' }]) {
    expect(isWebCall({ ...call, ...other })).toBe(false);
  }
});
