import { expect, test } from 'vitest';

import { destinations, inOrder } from './destinations';

const found = (...colleagues) => ({
  colleagues: colleagues.map((colleagueId) => ({ colleagueId })),
  queues: [{ backlog: { queueId: 'que_a' } }],
});
const ids = (entries) => entries.map((it) => it.id);

test.each([
  ['', ['que_a', 'agt_a']],
  ['a', ['agt_a', 'que_a']],
  ['+49 (30) 23125-100', ['+493023125100']],
  ['+49 30', ['agt_a', 'que_a']],
])('the search “%s” lists %j', (search, expected) => {
  expect(ids(destinations(found('agt_a'), search))).toEqual(expected);
});

test('a change of presence moves no entry, and a new one goes last', () => {
  const first = ids(destinations(found('agt_a', 'agt_b'), 'a'));
  const later = destinations(found('agt_c', 'agt_b', 'agt_a'), 'a');
  expect(ids(inOrder(later, first))).toEqual(['agt_a', 'agt_b', 'que_a', 'agt_c']);
});
