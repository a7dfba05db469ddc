/** A call to a call button, from this browser. */

import '../phone.css';

import { useEffect, useRef, useState, type ReactNode } from 'react';

import { Problem } from '../../api/problem';
import { useText } from '../../i18n/text';
import { Link, Unreachable, type Answer, type Command, type NodeState } from '../link';
import { permissionDenied, Sound } from '../sound';

/** A visitor cannot reconnect, so the page waits for the network as long as the node does. */
const LOST_AFTER_MS = 20_000;
const DIGITS = [...'123456789*0#'];

type Outcome =
  'idle' | 'ended' | 'lost' | 'insecure' | 'microphone' | 'noMicrophone' | 'busy' | 'tooOften' | 'loopback' | 'failed';
type Progress = { phase: Outcome } | { phase: 'calling' } | { phase: 'talking'; since: number; muted: boolean };

export async function askButton<T>(flowId: string, offer?: string): Promise<T> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ offer }) };
  const response = await fetch(`/call/${flowId}/button`, { credentials: 'omit', ...(offer && post) });
  if (!response.ok) throw await Problem.of(response);
  return (await response.json()) as T;
}

function outcomeOf(error: unknown): Outcome {
  if (error instanceof Unreachable && error.trouble === 'loopback') return 'loopback';
  if (!(error instanceof Problem)) return 'failed';
  if (error.reason === 'TOO_OFTEN') return 'tooOften';
  return error.reason === 'BUTTON_BUSY' || error.reason === 'NO_ROOM' ? 'busy' : 'failed';
}

/** One call of a visitor. It ends with the page. */
export function useVisitorCall(flowId: string) {
  const [progress, setProgress] = useState<Progress>({ phase: 'idle' });
  const live = useRef<{ link: Link; sound: Sound; callId: number }>(undefined);
  const end = (phase: Outcome) => {
    live.current?.link.close();
    live.current?.sound.close();
    live.current = undefined;
    setProgress({ phase });
  };
  useEffect(() => {
    const leave = () => live.current?.link.close();
    window.addEventListener('pagehide', leave);
    return () => {
      window.removeEventListener('pagehide', leave);
      leave();
      live.current?.sound.close();
    };
  }, []);
  const start = async () => {
    if (!window.isSecureContext) return end('insecure');
    const call = { link: new Link(LOST_AFTER_MS), sound: new Sound(), callId: 0 };
    live.current = call;
    setProgress({ phase: 'calling' });
    const finish = (phase: Outcome) => live.current === call && end(phase);
    const take = ({ call: line, muted, closed }: NodeState) => {
      if (closed) return finish(call.callId ? 'ended' : 'busy');
      if (line?.state !== 'talking') return undefined;
      call.callId = line.id;
      return setProgress((last) => ({ phase: 'talking', since: 'since' in last ? last.since : Date.now(), muted }));
    };
    try {
      await call.sound.open();
    } catch (error) {
      return finish(permissionDenied(error) ? 'microphone' : 'noMicrophone');
    }
    try {
      const first = await call.link.open((offer) => askButton<Answer>(flowId, offer));
      call.link.onState = take;
      call.link.onLost = () => finish('lost');
      call.link.setMicrophone(call.sound.microphone);
      call.sound.play(call.link.audio, () => finish('failed'));
      return take(first);
    } catch (error) {
      return finish(outcomeOf(error));
    }
  };
  const send = (make: (call: number) => Command) => live.current?.link.send(make(live.current.callId));
  return { progress, start, send, hangUp: () => end('ended') };
}

export function VisitorKeypad({ send }: Pick<ReturnType<typeof useVisitorCall>, 'send'>): ReactNode {
  const t = useText();
  return (
    <div role="group" aria-label={t('callUs.keypad')} className="call-us-keypad">
      {DIGITS.map((digit) => (
        <button key={digit} onClick={() => send((call) => ({ type: 'dtmf', call, digit }))}>
          {digit}
        </button>
      ))}
    </div>
  );
}
