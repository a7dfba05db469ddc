import { expect, test } from 'vitest';

import { breakEndsAtMs } from './activity';

test('a timed break has an end, and an internal call has none', () => {
  expect(breakEndsAtMs({ reason: 'lunch', untilMs: '5000' })).toBe(5000);
  expect(breakEndsAtMs({ reason: 'internal_call', untilMs: '5000' })).toBe(0);
});
