/** The controls that the desk and the call bar share. */

import { useEffect, useState, type MouseEvent, type ReactNode } from 'react';

import { passing } from '../../../api/problem';
import { useText } from '../../../i18n/text';
import { Command } from '../Command';
import { useScreenPop } from '../contact/screenPop';
import { saveDraft, type Line } from './line';

/** The second `Alt X` must follow within this time. */
const CONFIRM_MS = 3000;

export function Answer({ of: { agentId, slot, call, control, browserPhone } }: { of: Line }): ReactNode {
  const t = useText();
  const screenPop = useScreenPop(agentId, slot?.contactId);
  const possible = browserPhone !== undefined || call?.answerable;
  const answer = () => {
    const answered = browserPhone ? browserPhone.answer() : control.send('answer');
    screenPop();
    return answered;
  };
  return (
    <>
      <Command
        title={t('control.answer')}
        icon="voice"
        className="main"
        shortcut="Alt+A"
        disabled={!possible}
        act={answer}
      />
      {call && !possible && <span className="quiet">{t('control.answerOnPhone')}</span>}
    </>
  );
}

export function Mute({ of: { call, control, browserPhone } }: { of: Line }): ReactNode {
  const t = useText();
  // A headset's button mutes the browser phone itself.
  const muted = Boolean(call?.muted || browserPhone?.muted);
  const toggle = async ({ detail: clickCount }: MouseEvent) => {
    // Mute takes the place of Answer, which may have been double-clicked.
    if (clickCount > 1) return;
    browserPhone?.setMuted(!muted);
    // The browser phone's own mute outlasts the loss of a media node, and the headset's button can end it.
    if (!muted && browserPhone?.status === 'ready') return;
    await control.mute(!muted);
  };
  return (
    <Command title={t('control.mute')} icon="mute" shortcut="Alt+M" pressed={muted} disabled={!call} act={toggle} />
  );
}

export function Hold({ of }: { of: Line }): ReactNode {
  const t = useText();
  const { call, control, browserPhone } = of;
  const toggle = ({ detail: clickCount }: MouseEvent) => {
    // In the header Hold takes the place of Answer, which may have been double-clicked.
    if (clickCount > 1) return undefined;
    if (call?.heldByPhone && browserPhone) return browserPhone.setHeld(false);
    return control.send(call?.held ? 'retrieve' : 'hold');
  };
  const disabled = !leads(of) || Boolean(call?.consultation);
  return (
    <Command
      title={t('control.hold')}
      icon="hold"
      shortcut="Alt+H"
      pressed={Boolean(call?.held)}
      disabled={disabled}
      act={toggle}
    />
  );
}

/** Whether the agent talks to a customer of its own, and so may hold, transfer and record. */
export const leads = ({ call }: Line): boolean =>
  call?.phase === 'CALL_PHASE_TALKING' && call.role === 'CALL_ROLE_AGENT' && !call.internal;

/** Declines or ends the call. The shortcut works while typing, so it has to be pressed twice. */
export function HangUp({ of }: { of: Line }): ReactNode {
  const t = useText();
  const [armed, setArmed] = useState(false);
  useEffect(() => {
    const timer = armed ? setTimeout(() => setArmed(false), CONFIRM_MS) : undefined;
    return () => clearTimeout(timer);
  }, [armed]);
  const act = async ({ isTrusted: clicked }: MouseEvent) => {
    setArmed(!clicked && !armed);
    if (!clicked && !armed) return;
    if (!of.ringing) await saveDraft(of);
    await of.control.send('hangUp').catch((error: unknown) => {
      // The browser phone can end its call without a gateway.
      if (!of.browserPhone || !passing(error)) throw error;
      of.browserPhone.hangUp();
    });
  };
  const title = t(armed ? 'control.again' : of.ringing ? 'desk.decline' : 'control.hangUp');
  return (
    <>
      <Command title={title} icon="hangUp" className="hang-up" shortcut="Alt+X" act={act} />
      <span className="unseen" role="status">
        {armed && t('control.again')}
      </span>
    </>
  );
}
