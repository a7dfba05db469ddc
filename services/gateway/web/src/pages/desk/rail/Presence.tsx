import { useMutation } from '@tanstack/react-query';
import { useRef, type ReactNode } from 'react';

import { desk, endShift } from '../../../api/desk/desk';
import { useBreakReasons } from '../../../api/desk/directory';
import type { Agent } from '../../../api/operator';
import { passing } from '../../../api/problem';
import { takeSeat } from '../../../app/agent/seat';
import { Text, useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Since } from '../../../parts/Since';
import { Refusal, Why } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { breakEndsAtMs, contactSlots, inCall, type State, stateOf } from '../../staff/activity';
import { AgentState, StateMark } from '../../staff/AgentState';
import { BreakFields, breakIn } from '../../staff/BreakFields';
import { shortcutProps } from '../Command';

const RETRY_MS = 2000;

interface Choice {
  title: string;
  send: () => Promise<unknown>;
}

/** The agent's state, and the states to choose from. During a contact the choice takes effect after it. */
export function Presence({ agent, outdated }: { agent: Agent; outdated: boolean }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const reasons = useBreakReasons() ?? [];
  const phone = usePhone();
  const latest = useRef<Choice>(null);
  // A choice is repeated while agent-state is away, until a newer one replaces it.
  const choosing = useMutation({
    mutationFn: async (choice: Choice) => choice === latest.current && choice.send(),
    retry: (_, error) => !(error instanceof Refusal) && passing(error),
    retryDelay: RETRY_MS,
  });
  const { agentId, next } = agent;
  const onBreak = agent.activity === 'AGENT_ACTIVITY_NOT_READY';
  const leaving = next?.presence === 'PRESENCE_WANTED_SIGNED_OUT';
  const reason = onBreak ? agent.reason : leaving ? undefined : next?.reason;
  const button = (mark: State, title: string, pressed: boolean | undefined, send: Choice['send'], key?: string) => {
    const choose = () => choosing.mutate((latest.current = { title, send }));
    return (
      <button key={`${mark} ${title}`} type="button" aria-pressed={pressed} {...shortcutProps(key)} onClick={choose}>
        <StateMark of={mark} />
        <span>{title}</span>
      </button>
    );
  };
  const signIn = () => {
    takeSeat(agentId);
    phone.resume();
    return desk.signIn(agentId);
  };
  // Unlike a break, the end of a shift does not wait for the contact.
  const signOut = () => (inCall(agent) ? Promise.reject(new Refusal(t('signOut.inCall'))) : endShift(agent));
  const endTitle = t(contactSlots(agent).length > 0 ? 'desk.signOutNow' : 'desk.signOut');
  const takeBreak = async (fields: FormData) => {
    const { notReadyReason, durationMs } = breakIn(fields);
    latest.current = null;
    await desk.pause(agentId, notReadyReason, durationMs);
  };
  const why = choosing.isPending ? choosing.failureReason : choosing.error;
  return (
    <section aria-label={t('desk.myState')}>
      <div className="spread presence">
        <b role="status">{outdated ? t('desk.reconnecting') : <AgentState of={agent} />}</b>
        {agent.sessionId && !outdated && stateOf(agent) !== 'unreachable' && (
          <span className="quiet">
            <Since at={agent.sinceMs} />
          </span>
        )}
      </div>
      <p className="small quiet">{t(agent.slots.length > 0 ? 'desk.afterContact' : 'desk.myState')}</p>
      <div className="states">
        {agent.sessionId ? (
          <>
            {button(
              'available',
              t('agent.available'),
              !onBreak && !next && !agent.lost,
              () => desk.ready(agentId),
              'Alt+G',
            )}
            {reasons.map((it) =>
              button('break', it.reason, it.reason === reason, () => desk.pause(agentId, it.reason, '0')),
            )}
            <Action title={t('desk.break')} act={(_, fields) => takeBreak(fields)} signed={false}>
              <BreakFields />
            </Action>
          </>
        ) : (
          button('available', t('desk.signIn'), undefined, signIn, 'Alt+G')
        )}
      </div>
      {next && !leaving && <p className="small quiet">{t('desk.thenBreak', { reason: next.reason })}</p>}
      {breakEndsAtMs(agent) > 0 && <p className="small quiet">{t('desk.until', { time: clock(agent.untilMs) })}</p>}
      {agent.sessionId && <div className="states end-shift">{button('out', endTitle, leaving, signOut)}</div>}
      <p role="alert" className="small missed">
        {why && choosing.isPending ? (
          <Text id="desk.waits" values={{ choice: choosing.variables.title, why: <Why of={why} /> }} />
        ) : (
          <Why of={why} />
        )}
      </p>
    </section>
  );
}
