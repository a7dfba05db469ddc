import { expect, test } from 'vitest';

import { speakersOf } from './speakers';

const fact = (atMs: number, name: string, agentId = '', otherAgentId = '') => ({
  name,
  occurredAtMs: String(atMs),
  agentId,
  otherAgentId,
});
const anna = [fact(0, 'ContactConnected', 'anna'), fact(5, 'RecordingStarted')];

test('after a transfer through a queue, each recording has its own agent', () => {
  const ben = [
    fact(9000, 'ContactTransferred', 'anna'),
    fact(12_000, 'ContactConnected', 'ben'),
    fact(12_005, 'RecordingStarted'),
  ];
  expect(speakersOf([...anna, ...ben])).toEqual([[{ agentId: 'anna', fromMs: 0 }], [{ agentId: 'ben', fromMs: 0 }]]);
});

test('a recording that goes on through a warm transfer has both agents', () => {
  expect(speakersOf([...anna, fact(9005, 'ContactTransferred', 'anna', 'ben')])).toEqual([
    [
      { agentId: 'anna', fromMs: 0 },
      { agentId: 'ben', fromMs: 9000 },
    ],
  ]);
});
