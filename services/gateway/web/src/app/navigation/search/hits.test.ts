import { expect, test } from 'vitest';

import { merged, type Hit } from './hits';

const hit = (id: string, atMs: number) => ({ id, atMs }) as Hit;

test('a repeat is dropped, and hits older than an unread page are not yet in order', () => {
  const clients = [
    { hits: [hit('a', 9), hit('a', 5)], nextPageToken: 'next' },
    { hits: [hit('b', 7), hit('c', 2)], nextPageToken: '' },
  ];
  expect(merged(clients)).toEqual({ hits: [hit('a', 9), hit('b', 7), hit('c', 2)], orderedCount: 2 });
});
