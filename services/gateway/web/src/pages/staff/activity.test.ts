import { expect, test } from 'vitest';

import { breakEndsAtMs, notReadyName } from './activity';

test('a timed break has an end, and an internal call has none', () => {
  expect(breakEndsAtMs({ reason: 'lunch', untilMs: '5000' })).toBe(5000);
  expect(breakEndsAtMs({ reason: 'internal_call', untilMs: '5000' })).toBe(0);
});

test('a reason that the system sets is no break', () => {
  expect(['signed in', 'desktop gone', 'missed offers', 'lunch'].map(notReadyName)).toEqual([
    'agent.notReady',
    'agent.disconnected',
    'agent.missedOffers',
    'agent.breakFor',
  ]);
});
