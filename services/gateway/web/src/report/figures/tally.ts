/** The figures of a report as numbers. The server counts and defines; ratios are only divided here. */

import type { Figures } from '../../api/reports/reporting';

export interface Tally {
  entered: number;
  answered: number;
  /** Answered within the threshold. */
  inTime: number;
  /** Answered after it. */
  later: number;
  abandoned: number;
  /** Left the queue without an agent. */
  left: number;
  waiting: number;
  handled: number;
  transferred: number;
  outbound: number;
  /** The contacts that the service level counts, and those of them that were served in time. */
  counted: number;
  served: number;
  /** The ratios are `null` when there was nothing to measure. */
  serviceLevel: number | null;
  transferRate: number | null;
  speedOfAnswerMs: number | null;
  handlingMs: number | null;
  longestWaitMs: number | null;
}

/** The definition of service level for a client without an agreed one. Its numerator is what was answered in time. */
export const USUAL = 'genesys';

const count = (value: string | undefined) => Number(value ?? 0);

/** All zero without figures: a report leaves out the steps that had no contacts. */
export function tallyOf(figures?: Figures): Tally {
  const metric = (name: string, variant?: string) =>
    figures?.metrics.find((it) => it.metric === name && (!variant || it.variant === variant));
  const ratio = (name: string) => {
    const found = metric(name);
    return found && found.denominator !== '0' ? Number(found.numerator) / Number(found.denominator) : null;
  };
  const entered = count(figures?.enteredCount);
  const answered = count(figures?.answeredCount);
  const waiting = count(figures?.waitingCount);
  const inTime = count(metric('service_level', USUAL)?.numerator);
  const level = figures?.serviceLevel ?? metric('service_level', USUAL);
  const [served, counted] = [count(level?.numerator), count(level?.denominator)];
  return {
    entered,
    answered,
    inTime,
    later: answered - inTime,
    abandoned: count(figures?.abandonedCount),
    left: figures?.left.reduce((sum, it) => sum + Number(it.visitCount), 0) ?? 0,
    waiting,
    handled: count(figures?.handledCount),
    transferred: count(figures?.transferredCount),
    outbound: count(figures?.outboundCount),
    counted,
    served,
    serviceLevel: counted > 0 ? served / counted : null,
    transferRate: ratio('transfer_rate'),
    speedOfAnswerMs: ratio('average_speed_of_answer'),
    handlingMs: ratio('average_handling_time'),
    longestWaitMs: entered > waiting ? count(figures?.waitMsMax) : null,
  };
}
