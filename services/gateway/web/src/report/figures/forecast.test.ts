import { expect, test } from 'vitest';

import { agentsNeeded, forecast, waits } from './forecast';
import { slotsOf } from './slots';

const QUARTER = 900_000;
const cell = (place, enteredCount, over = {}) => ({
  fromMs: String(place * QUARTER),
  enteredCount: String(enteredCount),
  answeredCount: String(enteredCount),
  talkMs: String(enteredCount * 250_000),
  wrapUpMs: String(enteredCount * 50_000),
  ...over,
});

test('the forecast is the mean of the weeks that had calls', () => {
  const found = forecast([
    { begun: 0, cells: [cell(1, 4), cell(1, 2), cell(3, 3)] },
    { begun: 96 * QUARTER, cells: [cell(97, 10)] },
    { begun: 0, cells: [] },
  ]);
  expect(found).toEqual({ calls: [0, 8, 0, 1.5], handlingMs: 300_000 });
  expect(forecast([{ begun: 0, cells: [cell(1, 4)] }])).toBeNull();
});

// 10 erlangs and 14 agents: 0.174 by the tables of Erlang C.
test('callers wait as often as Erlang’s tables say', () => {
  expect(waits(10, 14)).toBeCloseTo(0.174, 3);
  expect(waits(1, 2)).toBeCloseTo(1 / 3, 6);
  expect(waits(5, 5)).toBe(1);
});

const level = (agents) => 1 - waits(10, agents) * Math.exp(((10 - agents) * 20) / 300);

test('the agents needed are the fewest that keep what was agreed', () => {
  const agreed = { share: 0.8, withinMs: 20_000 };
  // 30 calls of 5 minutes in a quarter-hour are 10 erlangs.
  const needed = agentsNeeded(30, 300_000, agreed);
  expect(level(needed)).toBeGreaterThanOrEqual(0.8);
  expect(level(needed - 1)).toBeLessThan(0.8);
  expect(agentsNeeded(0, 300_000, agreed)).toBe(0);
});

test('a day is shown in whole hours, from its first call that came or is expected to the last', () => {
  const slots = slotsOf([cell(30, 5), cell(30, 1)], { calls: [...Array(33).fill(0), 2], handlingMs: 0 }, 0);
  expect(slots.map((it) => [it.from / QUARTER, it.came, it.expected])).toEqual([
    [28, 0, 0],
    [29, 0, 0],
    [30, 6, 0],
    [31, 0, 0],
    [32, 0, 0],
    [33, 0, 2],
    [34, 0, 0],
    [35, 0, 0],
  ]);
  expect(slotsOf([], null, 0)).toEqual([]);
});
