import { expect, test } from 'vitest';

import { Problem } from '../../api/problem';
import { figuresOf, gateOf } from './comparison';
import { pollMs, withSummary } from './deskRules';

test('a summary follows what the agent has typed', () => {
  expect(withSummary('', ' Refunded. ')).toBe('Refunded.');
  expect(withSummary('Angry\n', 'Refunded.')).toBe('Angry\nRefunded.');
  expect(withSummary('Angry', ' ')).toBe('Angry');
});

const summary = (state, more = {}) => ({ data: { state: `DRAFT_STATE_${state}`, ...more } });

test.each([
  ['a waiting summary', summary('WAITING'), 1500, 1500],
  ['a current summary', summary('READY'), 10_000, 10_000],
  ['an outdated summary', summary('READY', { outdated: true }), false, false],
  ['no consent', summary('UNAVAILABLE', { failure: 'DRAFT_FAILURE_NOT_ALLOWED' }), false, false],
  ['no text', summary('UNAVAILABLE', { failure: 'DRAFT_FAILURE_NO_TEXT' }), 1500, 10_000],
  ['an unknown contact', { error: new Problem(404, 'NOT_FOUND', '') }, 1500, 10_000],
  ['an outage', { ...summary('WAITING'), error: new Problem(503, 'UNAVAILABLE', '') }, 10_000, 10_000],
  ['no quality', { error: new Problem(503, 'UNAVAILABLE', 'quality is not installed') }, false, false],
])('the pause between reads in a chat with %s', (_, state, first, later) => {
  const after = (dataUpdateCount) => pollMs({ errorUpdateCount: 0, dataUpdateCount, ...state }, true);
  expect([after(1), after(20)]).toEqual([first, later]);
});

test('a question keeps its figures until an edit changes what the model is given', () => {
  const question = { key: 'greeted', text: 'Greeted' };
  const figures = { key: 'greeted', comparedCount: 60 };
  const comparison = { form: { groups: [{ questions: [question] }] }, questions: [figures] };
  for (const kept of [{}, { fatal: true }, { points: 1 }, { guidance: ' ' }, { optional: false }])
    expect(figuresOf(comparison, { ...question, ...kept })).toBe(figures);
  const resets = [{ key: 'b' }, { text: 'b' }, { guidance: 'b' }, { answer: 'no' }, { points: 2 }, { optional: true }];
  for (const edit of resets) expect(figuresOf(comparison, { ...question, ...edit })).toBeUndefined();
});

test.each([
  [{ shown: true, comparedCount: 50, kappaBasisPoints: 6000 }, 'shown'],
  [{ comparedCount: 49, kappaBasisPoints: 10_000 }, 'few'],
  [{ comparedCount: 50 }, 'uniform'],
  [{ comparedCount: 50, kappaBasisPoints: 0 }, 'low'],
])('the gate of %o is %s', (figures, gate) => expect(gateOf(figures, 50)).toBe(gate));
