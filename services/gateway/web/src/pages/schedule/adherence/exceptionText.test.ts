import { expect, test } from 'vitest';

import type { ExceptionPart } from '../../../api/rosters';
import { lastPart } from './exceptionText';

test('an agent does now what the last part says, although another is longer', () => {
  const planned = 'ADHERENCE_STATE_ON_QUEUE';
  const late: ExceptionPart = { fromMs: '0', toMs: '900000', planned, actual: 'ADHERENCE_STATE_OFF', reason: '' };
  const lunch: ExceptionPart = {
    fromMs: '900000',
    toMs: '960000',
    planned,
    actual: 'ADHERENCE_STATE_NOT_READY',
    reason: 'lunch',
  };
  expect(lastPart({ ...late, toMs: lunch.toMs, excused: false, ongoing: true, parts: [late, lunch] })).toBe(lunch);
});
