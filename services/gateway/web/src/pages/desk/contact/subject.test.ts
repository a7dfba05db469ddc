import { expect, test } from 'vitest';

import { subjectOf } from './subject';

test.each([
  ['', 'agt_anna 1798285831411', ''],
  ['', '+442079460555 1798285831411', ''],
  ['', 'T-1042', 'T-1042'],
  ['Late check-in', 'T-1042', 'Late check-in'],
])('subject "%s" with reference "%s" reads "%s"', (subject, reference, shown) => {
  expect(subjectOf({ subject, reference })).toBe(shown);
});
