import { expect, test } from 'vitest';

import { filterOf, stretch } from './calls';
import { compared, differs } from '../figures/corrections';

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

const figure = (name, numerator, queueId = '') => ({ queueId, name, numerator, denominator: '1' });

test('two revisions differ in the figures that were corrected, and in those that one lacks', () => {
  const earlier = { figures: [figure('entered', '10'), figure('answered', '8')] };
  const later = { figures: [figure('entered', '11'), figure('answered', '8'), figure('entered', '1', 'que_a')] };
  const changed = compared(earlier, later).filter(differs);
  expect(changed.map((it) => [it.queueId, it.name, it.before.numerator, it.after.numerator])).toEqual([
    ['', 'entered', '10', '11'],
    ['que_a', 'entered', '0', '1'],
  ]);
  expect(compared(later, later).filter(differs)).toEqual([]);
});

test.each([
  ['today', '2026-03-30', '2026-03-30'],
  ['yesterday', '2026-03-29', '2026-03-29'],
  ['week', '2026-03-24', '2026-03-30'],
  ['month', '2026-03-01', '2026-03-30'],
])('the period %s follows the date of the zone', (period, from, to) => {
  expect(filterOf({ period }, ZONE, Date.parse('2026-03-29T22:30Z'))).toEqual(filterOf({ from, to }, ZONE));
});
