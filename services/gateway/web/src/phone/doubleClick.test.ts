import { expect, test } from 'vitest';

import { DoubleClickGuard } from './doubleClick';

function accepted(...clicks: [detail: number, timeStamp: number][]): boolean[] {
  const guard = new DoubleClickGuard();
  return clicks.map(([detail, timeStamp]) => guard.accepts({ detail, timeStamp }));
}

test('a double click or a double tap counts once', () => {
  expect(accepted([1, 0], [2, 700])).toEqual([true, false]);
  expect(accepted([1, 0], [1, 200], [1, 600])).toEqual([true, false, true]);
});
