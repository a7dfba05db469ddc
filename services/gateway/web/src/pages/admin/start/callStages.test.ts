import { expect, test } from 'vitest';

import { callStages } from './callStages';

const ANSWERED = 'ContactQueued OfferMade ContactConnected ContactEnded';
const heard = (party: string) => ({ party, quality: { inboundLossBasisPoints: 0 } });

test.each([
  ['ContactQueued', undefined, false, []],
  ['ContactEnded', 'queued', false, []],
  ['ContactQueued ContactEnded', 'rang', false, [heard('caller')]],
  ['ContactQueued OfferMade ContactEnded', 'answered', false, []],
  [ANSWERED, undefined, false, [heard('caller')]],
  [ANSWERED, 'audio', false, [heard('caller'), { party: 'agent', quality: {} }]],
  [ANSWERED, undefined, true, [heard('caller'), heard('agent')]],
])('a call with %s stops at %s; two-way audio is %s', (names, stoppedAt, twoWayAudio, legs) => {
  const facts = names.split(' ').map((name) => ({ name, occurredAtMs: '1', agentId: '', queueId: '' }));
  expect(callStages(facts, legs)).toMatchObject({ stoppedAt, twoWayAudio });
});
