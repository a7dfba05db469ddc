import { expect, test } from '@playwright/test';

import { ROW_TESTS } from './rows';
import { ROWS } from './table';

test('each row of the demo’s manual names a link and has a test, and each test has a row @short', () => {
  expect(Object.keys(ROW_TESTS).toSorted()).toEqual(ROWS.map((it) => it.title).toSorted());
  expect(ROWS.filter((it) => !it.link)).toEqual([]);
});
