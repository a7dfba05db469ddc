/** How far a test call has come, by the facts of its contact. */

import type { Fact } from '../../../api/queries';

type CallFact = Pick<Fact, 'name' | 'occurredAtMs' | 'agentId' | 'queueId'>;

const STAGES = [
  ['queued', 'ContactQueued'],
  ['rang', 'OfferMade'],
  ['answered', 'ContactConnected'],
  ['recorded', 'RecordingStarted'],
] as const;

interface CallLeg {
  party: string;
  /** The loss is absent when the party sent no packet. */
  quality?: { inboundLossBasisPoints?: number };
}

export function callStages(facts: CallFact[], legs: CallLeg[]) {
  const reached = STAGES.flatMap(([stage, name]) => {
    const fact = facts.findLast((it) => it.name === name);
    return fact ? [{ stage, fact }] : [];
  });
  const missed = (['queued', 'rang', 'answered'] as const).find((stage) => !reached.some((it) => it.stage === stage));
  const sides = ['caller', 'agent'].map((party) => legs.filter((it) => it.party === party));
  // A leg is measured when it ends.
  const measured = !missed && sides.every((side) => side.length > 0);
  const twoWay = sides.every((side) => side.some((it) => it.quality?.inboundLossBasisPoints !== undefined));
  const ended = facts.some((it) => it.name === 'ContactEnded');
  const stoppedAt = (ended && missed) || (measured && !twoWay ? ('audio' as const) : undefined);
  return { reached, ended, stoppedAt, twoWayAudio: measured && twoWay };
}
