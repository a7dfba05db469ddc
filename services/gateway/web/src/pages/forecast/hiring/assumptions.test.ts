import { expect, test } from 'vitest';

import { assumedIn, requestOf } from './assumptions';

test('an empty address asks for the usual plan', () => {
  expect(requestOf(assumedIn({}), true)).toEqual({
    monthCount: 12,
    growthBasisPoints: 0,
    attritionBasisPoints: 300,
    shrinkageBasisPoints: 2500,
    weekMs: '0',
    recruitingDayCount: 14,
    trainingDayCount: 28,
    trainingAttritionBasisPoints: 1000,
    rampUpDayCount: 28,
    rampUpBasisPoints: 7000,
    hireMicros: '0',
  });
});

test.each([
  [{ attrition: 0 }, { attritionBasisPoints: 0 }],
  [{ growth: '-1.15' }, { growthBasisPoints: -115 }],
  [{ hours: 38.5 }, { weekMs: '138600000' }],
  [{ training: '0.4' }, { trainingDayCount: 3 }],
  [{ cost: '1.005' }, { hireMicros: '1005000' }],
  [{ cost: '1e3' }, { hireMicros: '1000000000' }],
  [{ months: 19 }, { monthCount: 12 }],
  [{ months: 2.5 }, { monthCount: 12 }],
  [{ shrinkage: 'much' }, { shrinkageBasisPoints: 2500 }],
  [{ shrinkage: '' }, { shrinkageBasisPoints: 2500 }],
])('%j asks for %j', (search, request) => {
  expect(requestOf(assumedIn(search), true)).toMatchObject(request);
});

test('a plan without money has no cost', () => {
  expect(requestOf(assumedIn({ cost: 500 }), false).hireMicros).toBe('0');
});
