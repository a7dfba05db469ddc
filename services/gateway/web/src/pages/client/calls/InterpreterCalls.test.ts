import { expect, test } from 'vitest';

import { interpreterState } from './InterpreterCalls';

test.each([
  ['calling', '0', '0', '0'],
  ['unanswered', '0', '0', '9'],
  ['briefing', '2', '0', '0'],
  ['unjoined', '2', '0', '9'],
  ['talking', '2', '5', '0'],
  ['ended', '2', '5', '9'],
])('a call to an interpreter line is %s', (state, answeredAtMs, joinedAtMs, endedAtMs) => {
  expect(interpreterState({ answeredAtMs, joinedAtMs, endedAtMs })).toBe(state);
});
