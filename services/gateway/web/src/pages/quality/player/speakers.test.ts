import { expect, test } from 'vitest';

import { isOfBot, speakersOf } from './speakers';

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

test('the recording before the agent’s is the bot’s, unless the bot failed without one', () => {
  const [started, ended] = [fact(-9000, 'BotStarted'), fact(-10, 'BotEnded')];
  const facts = [started, fact(-8900, 'RecordingStarted'), ended, ...anna];
  expect([0, 1, 2].map((it) => isOfBot(facts, it))).toEqual([true, false, false]);
  expect(isOfBot([started, ended, ...anna], 0)).toBe(false);
});

test('a recording that goes on through a warm transfer has both agents', () => {
  expect(speakersOf([...anna, fact(9005, 'ContactTransferred', 'anna', 'ben')])).toEqual([
    [
      { agentId: 'anna', fromMs: 0 },
      { agentId: 'ben', fromMs: 9000 },
    ],
  ]);
});
