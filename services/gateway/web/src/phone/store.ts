/** What pages know of the browser phone. The phone itself (`engine.ts`) is loaded when it is first switched on. */

import { useSyncExternalStore } from 'react';

import type { MessageId } from '../i18n/languages';
import type { Engine } from './engine';
import type { Call, NetworkTrouble, Quality } from './link';

export type Trouble = 'insecure' | 'microphone' | 'denied' | 'blocked' | 'refused' | NetworkTrouble;

export interface PhoneState {
  /** `elsewhere`: another tab or computer has the phone. `asleep`: the computer slept, and its person is not back yet. */
  status: 'off' | 'connecting' | 'ready' | 'elsewhere' | 'asleep' | 'failed';
  trouble?: Trouble | undefined;
  call?: Call | undefined;
  muted: boolean;
  /** The label of the microphone in use. */
  microphone: string;
  /** `changed`: the chosen microphone is gone and another is used. `silent`: it has delivered nothing for 10 s of a call. */
  warning?: 'changed' | 'silent' | undefined;
  quality?: Quality | undefined;
  /** The connection was lost, and no other one works yet. */
  reconnecting?: boolean;
  /** The phone is off because the agent has signed out. */
  signedOut?: boolean;
  testing: boolean;
  /** The name of the headset whose buttons work. */
  headset?: string | undefined;
}

export const OFF: PhoneState = { status: 'off', muted: false, microphone: '', testing: false };

/** The message that describes the phone, with the value `microphone`. */
export function statusMessage({ status, trouble, call, signedOut }: PhoneState): MessageId {
  if (trouble) return `phone.trouble.${trouble}`;
  if (signedOut) return 'phone.status.signedOut';
  return status === 'ready' && call && call.state !== 'ringing' ? 'phone.status.inCall' : `phone.status.${status}`;
}

/** How long a call that the person places waits for the phone to connect. */
const PREPARE_MS = 10_000;

let state = OFF;
let engine: Engine | undefined;
let agentId = '';
const listeners = new Set<() => void>();

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function publish(next: PhoneState): void {
  state = next;
  for (const listener of listeners) listener();
}

const switchKey = () => `trunkline-phone-${agentId}`;

/** Whether this person uses the phone in this browser. */
export const switchedOn = (): boolean => agentId !== '' && localStorage.getItem(switchKey()) !== null;

/** Starts the phone. With `takeOver` it moves here from another tab or computer, with its call. */
async function start(takeOver: boolean): Promise<void> {
  const startedFor = agentId;
  const { Engine } = await import('./engine');
  if (startedFor !== agentId || !switchedOn()) return;
  engine?.stop();
  engine = new Engine(agentId, publish, () => (switchedOn() ? void start(false) : stop()));
  await engine.start(takeOver);
}

function stop(): void {
  engine?.stop();
  engine = undefined;
  publish(OFF);
}

/** Makes the phone that of an agent, and returns the function that undoes this. */
export function attach(id: string): () => void {
  agentId = id;
  if (switchedOn()) void start(false);
  return () => {
    if (agentId !== id) return;
    agentId = '';
    stop();
  };
}

export const phone = {
  engine: (): Engine | undefined => engine,
  switchOn(id: string, takeOver = false): void {
    agentId = id;
    localStorage.setItem(switchKey(), 'on');
    void start(takeOver);
  },
  switchOff(): void {
    localStorage.removeItem(switchKey());
    stop();
  },
  /** Connects again after a sign-out, if the person uses this phone. */
  resume(): void {
    if (switchedOn() && state.status === 'off') void start(false);
  },
  /** Resolves when the phone can take the call that the person is about to place, or when it is clear that it cannot. */
  async prepareCall(): Promise<void> {
    if (switchedOn() && (state.status === 'off' || state.status === 'asleep')) await start(false);
    if (state.status !== 'connecting') return;
    await new Promise<void>((resolve) => {
      const done = () => {
        unlisten();
        resolve();
      };
      const unlisten = listen(() => state.status !== 'connecting' && done());
      setTimeout(done, PREPARE_MS);
    });
  },
  answer: (): void => engine?.answer(),
  hangUp: (): void => engine?.hangUp(),
  setMuted: (on: boolean): void => engine?.setMuted(on),
  setHeld: (on: boolean): void => engine?.setHeld(on),
  sendDigit: (digit: string): void => engine?.sendDigit(digit),
};

export function usePhone(): PhoneState & typeof phone {
  return { ...useSyncExternalStore(listen, () => state), ...phone };
}
