import { expect, test } from 'vitest';

import { belowAgreed, displayed, margin, prospect, spanOf, valueOf, verdictOf } from './terms';

const DAY = 86_400_000;
const BEGUN = Date.parse('2026-12-01T00:00:00Z');

const value = (basisPoints) => ({ basisPoints, valueMs: '0', numerator: '1', denominator: '1' });
const term = (over = {}) => ({
  term: 'a',
  metric: 'service_level',
  definition: 'genesys',
  thresholdMs: '20000',
  unit: 'share',
  moreIsBetter: true,
  agreed: value(8000),
  soFar: value(8270),
  verdict: 'kept',
  period: 'month',
  fromMs: String(BEGUN),
  toMs: String(BEGUN + 4 * DAY),
  periodCount: 1,
  periods: [{ value: over.soFar ?? value(8270) }],
  ...over,
});
const between = (low, middle, high) => ({ low: value(low), middle: value(middle), high: value(high) });
const late = (over = {}) =>
  term({
    metric: 'abandonment',
    moreIsBetter: false,
    agreed: value(500),
    soFar: value(560),
    verdict: 'missed',
    ...over,
  });

test('what is to spare counts in the direction of the term', () => {
  const slow = late({ unit: 'ms', agreed: { valueMs: '330000' }, soFar: { valueMs: '288000' } });
  expect([term(), late(), slow, term({ soFar: undefined })].map((it) => margin(it, it.soFar))).toEqual([
    270,
    -60,
    42_000,
    null,
  ]);
});

test.each([
  ['missed', 7900, 8010, 8100, 'recovers'],
  ['missed', 7800, 7900, 8100, 'mayRecover'],
  ['missed', 7700, 7800, 7900, 'staysMissed'],
  ['kept', 8000, 8100, 8200, 'staysKept'],
  ['kept', 7990, 8100, 8200, 'mayBreak'],
  ['kept', 7700, 7990, 8200, 'breaks'],
])('a %s term that will end between %s and %s…%s %s', (verdict, low, middle, high, expected) => {
  expect(prospect(term({ verdict, expected: between(low, middle, high) }))).toBe(expected);
});

test('of a share that should be small the high end is the worst', () => {
  const expected = between(480, 510, 600);
  expect(prospect(late({ expected }))).toBe('mayRecover');
  expect(prospect(late({ verdict: 'kept', expected }))).toBe('breaks');
  expect([prospect(late()), prospect(late({ verdict: 'open', expected }))]).toEqual([null, null]);
});

test('the verdict counts what was measured, and names the term that is missed by most', () => {
  const open = term({ term: 'open', verdict: 'open', soFar: undefined });
  const slight = term({ term: 'slight', soFar: value(7960), verdict: 'missed' });
  const found = verdictOf([term(), slight, late({ term: 'most' }), open]);
  expect([found.kept, found.all, found.worst?.term]).toEqual([1, 3, 'most']);
  expect(verdictOf([open])).toEqual({ kept: 0, all: 0, worst: null });
});

test('the displayed value and the distance add up to what was agreed', () => {
  const speed = late({ unit: 'ms', agreed: { valueMs: '15000' } });
  expect(margin(late(), value(285), displayed)).toBe(210);
  expect(margin(speed, { valueMs: '10600' }, displayed)).toBe(5000);
});

test('a daily term that is fine today stands for its month, and a missed day does not recover', () => {
  const daily = term({
    term: 'daily',
    verdict: 'missed',
    periodCount: 3,
    periods: [{ value: value(9000) }, { value: value(4000) }, { value: value(9500) }],
    soFar: value(9500),
    overall: value(8100),
    expected: between(9000, 9500, 9900),
  });
  const month = { from: BEGUN - DAY, to: BEGUN + 30 * DAY };
  expect([valueOf(daily), spanOf(daily, month), prospect(daily)]).toEqual([value(8100), month, null]);
  expect(verdictOf([term(), late(), daily])).toMatchObject({ kept: 1, all: 3, worst: { term: 'daily' } });
});

test('a term with a longer period than the judged one counts from its own beginning', () => {
  expect(spanOf(term(), { from: BEGUN + DAY, to: BEGUN + 2 * DAY })).toEqual({ from: BEGUN, to: BEGUN + 2 * DAY });
});

test('a row is marked only when it is a day that the term counts alike, and below the target', () => {
  const day = { from: BEGUN, to: BEGUN + DAY };
  const terms = [
    term({
      days: [
        {
          fromMs: String(day.from),
          toMs: String(day.to),
          value: { basisPoints: 7000, numerator: '7', denominator: '10' },
        },
      ],
    }),
  ];
  const tally = { served: 7, counted: 10 };
  expect(belowAgreed(terms, day, tally)).toBe(true);
  expect(belowAgreed(terms, day, { ...tally, served: 8 })).toBe(false);
  expect(belowAgreed(terms, { ...day, to: day.to + DAY }, tally)).toBe(false);
});
