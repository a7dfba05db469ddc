import { expect, test } from 'vitest';

import { filterOf, stretch } from './calls';
import { corrections } from './corrections';
import { tallyOf } from './tally';

const ZONE = 'Europe/Berlin';
const at = (text) => Date.parse(text);

test.each([
  ['2026-12-23T23:00:00Z', '2026-12-24T23:00:00Z', '2026-12-24', '2026-12-24'],
  ['2026-10-24T22:00:00Z', '2026-10-25T23:00:00Z', '2026-10-25', '2026-10-25'],
  ['2026-12-24T09:15:00Z', '2026-12-24T09:30:00Z', '2026-12-24T09:15Z', '2026-12-24T09:30Z'],
])('the stretch from %s to %s stands in an address, and comes back from it', (from, to, first, last) => {
  const found = stretch(at(from), at(to), ZONE);
  expect(found).toEqual({ from: first, to: last });
  expect(filterOf(found, ZONE)).toEqual({ fromMs: String(at(from)), toMs: String(at(to)) });
});

test('a filter takes what means something, and leaves out nonsense', () => {
  const search = {
    from: '2026-02-31',
    to: 'never',
    caller: '+49 (171) 39',
    longer: '20.001',
    within: '1,5',
    queue: 'que_a',
  };
  expect(filterOf(search, ZONE)).toEqual({
    caller: '4917139',
    waitedMsMin: '20001',
    waitedMsMax: '1500',
    queueId: 'que_a',
  });
  expect(filterOf({ caller: 'x', longer: '-1', within: 'soon' }, ZONE)).toEqual({});
});

test('a figure, a term, a channel, an origin and a result go to the server as they are', () => {
  const search = { figure: 'abandoned_short', term: '80 % in 20 s', channel: 'chat', origin: 'callback' };
  expect(filterOf({ ...search, result: 'sold' }, ZONE)).toEqual({ ...search, wrapUpCode: 'sold' });
});

const step = (from, inTime, later, of = '') => ({
  from,
  of,
  tally: { ...tallyOf(), entered: inTime + later, serviceLevel: inTime / (inTime + later) },
});

test('two states of a report differ in the steps that were corrected, and in those that one lacks', () => {
  const [then, now] = [
    [step(1, 8, 2), step(2, 5, 5)],
    [step(0, 1, 0), step(1, 8, 2), step(2, 5, 6)],
  ];
  expect(corrections(then, now)).toEqual([
    { from: 0, of: '', before: { calls: 0, level: null }, now: { calls: 1, level: 1 } },
    { from: 2, of: '', before: { calls: 10, level: 0.5 }, now: { calls: 11, level: 5 / 11 } },
  ]);
  expect(corrections(now, now)).toEqual([]);
});
