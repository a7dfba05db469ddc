/** Gets a supervisor a phone for listening in. The media node decides whether one is registered. */

import { useEffect, useRef } from 'react';

import { allAgents } from '../../../api/operator';
import { Problem } from '../../../api/problem';
import { useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { phone, statusMessage, switchedOn, usePhone, type PhoneState } from '../../../phone/store';
import { stateOf, takesCalls } from '../../staff/activity';

const POLL_MS = 100;
/** Time to answer the browser's question about the microphone, and to connect through TURN. */
const START_MS_MAX = 60_000;
/** The node of the call hears of a registration at another node a moment later. */
const REGISTRATION = { attemptCount: 10, pauseMs: 500 };

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Whether only the lack of a phone keeps calls from this agent. */
function awaitsCalls(agentId: string): boolean {
  const agent = allAgents.now().all?.find((it) => it.agentId === agentId);
  return agent !== undefined && takesCalls(agent) && !agent.next && !['out', 'break'].includes(stateOf(agent));
}

/**
 * Returns a function that makes a request about the call `contactId`, and starts the browser phone if the request needs it.
 * It gives up when that call is no longer on the screen.
 */
export function useSupervisorPhone(supervisor: string, contactId: string) {
  const t = useText();
  const state = usePhone();
  const shown = useRef<{ state: PhoneState; contactId?: string }>({ state });
  useEffect(() => {
    shown.current = { state, contactId };
    return () => void (shown.current = { state });
  });
  const current = () => {
    if (shown.current.contactId !== contactId) throw new Refusal(t('monitor.ended'));
    return shown.current.state;
  };
  /** Resolves to the reason why this tab's phone is not ready, if it is not. */
  const start = async () => {
    const former = phone.engine();
    const stopped = ['off', 'asleep', 'failed'].includes(current().status);
    if (stopped && awaitsCalls(supervisor)) return t('monitor.wouldGetCalls');
    if (stopped) phone.switchOn(supervisor);
    // Until the new engine is loaded, the state is that of the former one.
    const starting = () =>
      (current().status === 'connecting' && !current().trouble) || (stopped && phone.engine() === former);
    for (let waitedMs = 0; starting() && waitedMs < START_MS_MAX; waitedMs += POLL_MS) await sleep(POLL_MS);
    if (current().trouble) return t(statusMessage(current()));
    if (current().status === 'ready') return undefined;
    return t(current().status === 'elsewhere' ? 'monitor.phoneStuckElsewhere' : 'monitor.phoneLate');
  };
  return async (request: () => Promise<unknown>): Promise<void> => {
    const reached = async () => {
      current();
      try {
        await request();
        return true;
      } catch (error) {
        if (error instanceof Problem && error.reason === 'NOT_REACHABLE') return false;
        throw error;
      }
    };
    if (!switchedOn() && (await reached())) return;
    const fault = await start();
    for (let count = 1; !(await reached()); count += 1) {
      if (fault || count === REGISTRATION.attemptCount) throw new Refusal(fault ?? t('monitor.phoneLate'));
      await sleep(REGISTRATION.pauseMs);
    }
  };
}
