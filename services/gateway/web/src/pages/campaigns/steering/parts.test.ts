import { expect, test } from 'vitest';

import { partsOf, sumCounts } from './parts';

const part = (...results) => ({
  openCount: '1',
  recycledCount: '2',
  barred: [{ reason: 'success', leadCount: '3' }],
  skipped: [],
  results: results.map(([outcome, wrapUpCode, leadCount]) => ({ outcome, wrapUpCode, leadCount })),
});

test('the counts of the parts add up, and a code stays apart from an outcome of its name', () => {
  const parts = [part(['busy', '', '5'], ['declined', '', '4']), part(['declined', '', '4'], ['', 'declined', '1'])];
  expect(sumCounts(parts)).toEqual({
    openCount: 2,
    recycledCount: 4,
    barred: [['success', 6]],
    skipped: [],
    outcomes: [
      ['declined', 8],
      ['busy', 5],
    ],
    wrapUpCodes: [['declined', 1]],
  });
});

test('parts are requested until one has no token, also past an empty one', async () => {
  const parts = {
    '': { rowCount: '10', nextPageToken: 'a' },
    a: { rowCount: '0', nextPageToken: 'b' },
    b: { rowCount: '3', nextPageToken: '' },
  };
  const covered = [];
  for await (const [, rowCount] of partsOf(async (token) => parts[token])) covered.push(rowCount);
  expect(covered).toEqual([10, 10, 13]);
});
