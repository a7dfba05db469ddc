import { expect, test } from 'vitest';

import { compact, explicit, inserted, layOut, renamed, treesOf, without } from './steps';

const flow = {
  queue: 'que_a',
  calendar: 'cal_a',
  steps: [
    { name: 'hello', say: 'hello' },
    {
      name: 'main',
      menu: {},
      on: [
        { is: '1', to: { queue: 'que_b' } },
        { is: '9', next: 'hello' },
      ],
    },
  ],
};
const steps = explicit(flow);
const ways = (all) =>
  all.map((it) => `${it.name}>${[...(it.on ?? []), it].map((way) => way.next ?? way.to.queue).join('|')}`).join(' ');

test('spelling the ways out and leaving them out again gives the same steps', () => {
  expect(ways(steps)).toBe('hello>main main>que_b|hello|que_a');
  expect(compact(steps, flow)).toEqual(flow.steps);
});

test('adding, removing and renaming a step keeps every way whole', () => {
  expect(ways(inserted(steps, flow, { step: 1, on: 0 }, { say: 'x' }))).toBe(
    'hello>main main>say|hello|que_a say>que_b',
  );
  expect(ways(inserted(steps, flow, { step: -1, on: -1 }, { language: 'de' }))).toMatch(/^language>hello hello/);
  expect(ways(without(steps, 0, flow))).toBe('main>que_b|main|que_a');
  expect(ways(renamed(steps, 0, 'hi'))).toBe('hi>main main>que_b|hi|que_a');
});

test('a bot step keeps its keys, and always has a way to the flow’s queue', () => {
  const bot = { url: 'wss://bots.example.net', parameters: [{ name: 'a', value: 'b' }], limit: '2m' };
  const on = [{ is: 'resolved', to: { end: '' } }];
  const withBot = { queue: 'que_a', steps: [{ name: 'assistant', bot, on, to: { queue: 'que_b' } }] };
  expect(compact(explicit(withBot), withBot)).toEqual(withBot.steps);
  expect(treesOf(withBot)[0].children[0].children.map((it) => [it.when ?? it.kind, it.part])).toEqual([
    ['resolved', { end: '' }],
    ['otherwise', { queue: 'que_b' }],
    ['fallback', { queue: 'que_a' }],
  ]);
});

test('a loop ends in a jump, a lost step is shown too, and no two nodes overlap', () => {
  const placed = layOut(treesOf({ ...flow, steps: [...steps, { name: 'lost', say: 'x' }] }));
  expect(placed.map((it) => it.node.kind).join(' ')).toBe(
    'call calendar step step destination jump destination closed step destination',
  );
  for (const one of placed)
    expect(placed.filter((it) => it.row === one.row && Math.abs(it.column - one.column) < 1)).toEqual([one]);
});
