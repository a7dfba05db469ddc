/** The agent's phone in this tab. It recovers from every fault in one way: a new connection replaces the old one. */

import { api, body } from '../api/client';
import { passing, Problem } from '../api/problem';
import { Headset, hid, pairedHeadset } from './headset';
import { Link, Unreachable, type Answer, type Command, type NodeState } from './link';
import { MuteKeeper } from './mute';
import { instanceId, preferences } from './preferences';
import { permissionDenied, Sound } from './sound';
import { OFF, type PhoneState, type Trouble } from './store';
import { Tabs } from './tabs';

/** A request that hangs at a dead gateway or node is given up after this. */
const OFFER_WITHIN_MS = 2500;
/** The pause between attempts: short while a caller may be waiting, longer when the outage lasts. */
const RETRY_MS = { soon: 300, soonForMs: 25_000, later: 3000 };
/** A silence that is noticed only after this time means that the computer slept, or the tab was frozen. */
const SLEPT_MS = 6000;
/** How long the node keeps the call of a silent browser. */
const CALL_KEPT_MS = 20_000;
/** On a reload the old page releases its lock after the new one has asked: soon, or seconds later on a busy computer. */
const LOCK_MS = { soon: 500, latest: 15_000 };
/** Browsers report one change of devices several times. */
const DEVICES_SETTLE_MS = 300;
const SILENT_SECONDS = 10;
const TEST_MS = 6000;

export class Engine {
  readonly sound = new Sound();

  private state: PhoneState = OFF;
  private readonly running = new AbortController();
  /** Outlasts `running`: a phone that has ended may wait for the moment to start again. */
  private readonly attached = new AbortController();
  private readonly tabs: Tabs;
  private holdsLock = false;
  private readonly mute = new MuteKeeper();
  private link: Link | undefined;
  private headset: Headset | undefined;
  private connecting = false;
  /** Whether the heartbeat of `link` arrives. */
  private alive = false;
  private opus = false;
  private silentSeconds = 0;
  private devicesTimer = 0;

  constructor(
    private readonly agentId: string,
    private readonly publish: (state: PhoneState) => void,
    /** Replaces this engine with a new one. */
    private readonly restart: () => void,
  ) {
    this.tabs = new Tabs(agentId);
  }

  private get stopped(): boolean {
    return this.running.signal.aborted;
  }

  private update(change: Partial<PhoneState>): void {
    const next = { ...this.state, ...change };
    // Most heartbeats change nothing, and must not render the desk.
    if (this.stopped || JSON.stringify(next) === JSON.stringify(this.state)) return;
    this.state = next;
    const { call, muted, testing } = next;
    const offHook = call !== undefined && call.state !== 'ringing';
    this.link?.setMicrophone(offHook || testing ? this.sound.microphone : null);
    if (this.sound.microphone) this.sound.microphone.enabled = !muted;
    this.sound.ring(call?.state === 'ringing' && !preferences().autoAnswer);
    this.headset?.show({ offHook, ring: call?.state === 'ringing', mute: muted });
    this.publish(next);
  }

  /** Stops the phone, and leaves the reason on the screen. */
  private end(status: PhoneState['status'], trouble?: Trouble, signedOut = false): void {
    if (this.stopped) return;
    const last = { ...OFF, status, trouble, signedOut };
    this.release(last);
    this.publish(last);
  }

  stop(): void {
    this.attached.abort();
    this.release(OFF);
  }

  private release(last: PhoneState): void {
    if (this.holdsLock) this.tabs.announceEnd(last);
    this.holdsLock = false;
    this.running.abort();
    this.link?.close();
    this.headset?.close();
    this.sound.close();
  }

  async start(takeOver: boolean): Promise<void> {
    const { signal } = this.running;
    this.update({ status: 'connecting' });
    if (!window.isSecureContext) return this.end('failed', 'insecure');
    if (!(await this.lock(takeOver))) return;
    this.update({ status: 'connecting' });
    await this.openDevices();
    if (this.stopped) return;
    navigator.mediaDevices.addEventListener('devicechange', () => this.devicesChanged(), { signal });
    window.addEventListener('online', () => this.lost(), { signal });
    // The page may be kept for the back button; the node must see at once that it has gone.
    window.addEventListener('pagehide', () => this.link?.close(), { signal });
    window.addEventListener('pageshow', (event) => event.persisted && this.lost(), { signal });
    for (const name of ['connect', 'disconnect'])
      hid()?.addEventListener(name, () => void this.openHeadset(), { signal });
    const monitor = setInterval(() => void this.monitorCall(), 1000);
    signal.addEventListener('abort', () => clearInterval(monitor));
    void this.openHeadset();
    void this.connect(takeOver);
  }

  /** One tab of a browser has the phone. No other one opens the microphone. */
  private lock(steal: boolean): Promise<boolean> {
    const { signal } = this.running;
    const options = steal ? { steal } : { signal: AbortSignal.any([signal, AbortSignal.timeout(LOCK_MS.latest)]) };
    const late = setTimeout(() => this.update({ status: 'elsewhere' }), LOCK_MS.soon);
    return new Promise((resolve) => {
      const hold = () => {
        clearTimeout(late);
        this.holdsLock = !this.stopped;
        if (this.holdsLock) this.tabs.announceStart();
        resolve(!this.stopped);
        return this.stopped ? undefined : new Promise((release) => signal.addEventListener('abort', release));
      };
      navigator.locks.request(this.tabs.lockName, options, hold).catch(() => {
        this.holdsLock = false;
        resolve(false);
        if (!this.stopped) void this.standBy();
      });
    });
  }

  /** Takes the phone when its tab is closed. A phone that has stopped there, as after sleep, stays stopped here too. */
  private async standBy(): Promise<void> {
    const { signal } = this.attached;
    this.end('elsewhere');
    try {
      const last = await this.tabs.vacated(signal);
      if (!last) return this.restart();
      this.publish(last);
      this.tabs.onStart(this.restart, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Opens the devices again, after the person has chosen others or one was unplugged. */
  async openDevices(): Promise<void> {
    try {
      await this.sound.open();
    } catch (error) {
      return this.awaitMicrophone(permissionDenied(error) ? 'denied' : 'microphone');
    }
    const track = this.sound.microphone;
    if (this.stopped || !track) return;
    track.addEventListener('ended', () => {
      this.update({ warning: 'changed' });
      this.devicesChanged();
    });
    track.enabled = !this.state.muted;
    if (this.state.testing || (this.state.call && this.state.call.state !== 'ringing')) this.link?.setMicrophone(track);
    this.update({ microphone: track.label });
  }

  /** Stops the phone until a device is plugged in or the permission changes. */
  private async awaitMicrophone(trouble: Trouble): Promise<void> {
    if (this.stopped) return;
    this.end('failed', trouble);
    const { signal } = this.attached;
    const retry = () => {
      clearTimeout(this.devicesTimer);
      this.devicesTimer = window.setTimeout(() => signal.aborted || this.restart(), DEVICES_SETTLE_MS);
    };
    navigator.mediaDevices.addEventListener('devicechange', retry, { signal });
    // Not every browser knows this permission's name.
    const permission = await navigator.permissions?.query({ name: 'microphone' }).catch(() => undefined);
    permission?.addEventListener('change', retry, { signal });
  }

  private devicesChanged(): void {
    clearTimeout(this.devicesTimer);
    this.devicesTimer = window.setTimeout(() => this.stopped || void this.openDevices(), DEVICES_SETTLE_MS);
  }

  async openHeadset(): Promise<void> {
    const device = await pairedHeadset();
    // Another program may hold the headset. The phone then works without its buttons.
    if (device && !device.opened) await device.open().catch(() => {});
    if (this.stopped) return;
    this.headset?.close();
    this.headset = device?.opened
      ? new Headset(device, {
          hook: (offHook) => (offHook ? this.answer() : this.state.call?.state !== 'ringing' && this.hangUp()),
          mute: () => this.setMuted(!this.state.muted),
        })
      : undefined;
    this.update({ headset: this.headset?.device.productName });
  }

  /** Connects until it succeeds. A connection that still works stays until the new one is open. */
  private async connect(takeOver = false): Promise<void> {
    if (this.connecting) return;
    this.connecting = true;
    const since = Date.now();
    while (!this.stopped) {
      const link = new Link();
      try {
        this.use(link, await link.open((offer) => this.exchange(offer, takeOver)));
        break;
      } catch (error) {
        const problem = error instanceof Problem ? error : undefined;
        if (problem?.reason === 'PHONE_ELSEWHERE') this.end('elsewhere');
        else if (problem && problem.reason !== 'OTHER_NODE' && !passing(problem)) this.end('failed', 'refused');
        else if (error instanceof Unreachable && !this.alive) this.update({ trouble: error.trouble });
      }
      const soon = Date.now() - since < RETRY_MS.soonForMs;
      // By now the node has given the call up.
      if (!soon && !this.alive) this.update({ call: undefined, muted: false });
      await new Promise((resolve) =>
        setTimeout(resolve, (soon ? RETRY_MS.soon : RETRY_MS.later) * (0.5 + Math.random())),
      );
    }
    this.connecting = false;
  }

  private exchange(offer: string, takeOver: boolean): Promise<Answer> {
    const request = api.POST('/v1/agents/{agent_id}:connectPhone', {
      params: { path: { agent_id: this.agentId } },
      body: { instanceId: instanceId(), offer, takeOver, opus: this.opus },
      signal: AbortSignal.timeout(OFFER_WITHIN_MS),
    });
    return body(request);
  }

  private use(link: Link, first: NodeState): void {
    if (this.stopped) return link.close();
    this.link?.close();
    this.link = link;
    link.onState = (state) => this.take(state);
    link.onLost = () => this.lost();
    this.sound.play(link.audio, () => this.end('failed', 'blocked'));
    if (first.call && first.call.state !== 'ringing') link.setMicrophone(this.sound.microphone);
    this.take(first);
  }

  private lost(): void {
    // A call outlasts a short sleep, and its agent is about to go on with it.
    const slept = this.alive && (this.link?.silentMs() ?? 0) > (this.state.call ? CALL_KEPT_MS : SLEPT_MS);
    this.alive = false;
    if (this.state.call && this.state.muted) this.mute.keep(Date.now());
    // A laptop that wakes up must not be offered calls before its person is back.
    if (slept) return this.end('asleep');
    this.update({ status: 'connecting', reconnecting: true, quality: undefined });
    void this.connect();
  }

  private take({ registered, call, muted, opus, closed }: NodeState): void {
    if (this.stopped) return;
    // While this tab connects, its own new connection is the one that replaces the old.
    if (closed === 'replaced' && !this.connecting) return this.end('elsewhere');
    if (closed === 'signedOut' || closed === 'removed') return this.end('off', undefined, closed === 'signedOut');
    if (closed) {
      if (closed !== 'replaced') this.update({ call: undefined, muted: false });
      this.link?.close();
      return this.lost();
    }
    this.alive = true;
    const muteAgain = this.mute.missing({ call, muted }, Date.now());
    const [before, begins] = [this.state.call, call && call.id !== this.state.call?.id];
    this.update({
      status: registered ? 'ready' : 'connecting',
      trouble: undefined,
      reconnecting: false,
      call: call ?? undefined,
      muted: muted || muteAgain,
      ...(begins && { testing: false }),
      ...(before && !call && { quality: undefined, warning: undefined }),
    });
    if (muteAgain) this.command((id) => ({ type: 'mute', call: id, on: true }));
    if (begins && (call?.state === 'talking' || preferences().autoAnswer)) {
      this.sound.beep();
      this.answer();
    }
    if (opus && !this.opus && !call) {
      this.opus = true;
      void this.connect();
    }
  }

  private async monitorCall(): Promise<void> {
    const { call, muted, warning } = this.state;
    const silent = call?.state === 'talking' && !muted && this.sound.level() === 0;
    this.silentSeconds = silent ? this.silentSeconds + 1 : 0;
    if (this.silentSeconds >= SILENT_SECONDS) this.update({ warning: 'silent' });
    else if (warning === 'silent') this.update({ warning: undefined });
    if (!call || call.state === 'ringing') return;
    const quality = await this.link?.quality().catch(() => undefined);
    // A dead connection still reports its last figures.
    if (this.state.call && this.alive) this.update({ quality });
  }

  private command(make: (call: number) => Command): void {
    if (this.state.call) this.link?.send(make(this.state.call.id));
  }

  answer(): void {
    if (this.state.call?.state !== 'ringing') return;
    // The microphone does not wait for the node's reply, so that the first word is heard.
    this.link?.setMicrophone(this.sound.microphone);
    this.command((call) => ({ type: 'answer', call }));
  }

  hangUp(): void {
    this.command((call) => ({ type: 'hangUp', call }));
  }

  setMuted(on: boolean): void {
    this.mute.forget();
    this.command((call) => ({ type: 'mute', call, on }));
  }

  setHeld(on: boolean): void {
    this.command((call) => ({ type: 'hold', call, on }));
  }

  sendDigit(digit: string): void {
    this.command((call) => ({ type: 'dtmf', call, digit }));
  }

  /** The node plays the microphone back for five seconds, which tests the whole path. */
  test(): void {
    if (this.state.call || this.state.testing) return;
    this.link?.send({ type: 'echo' });
    this.update({ testing: true, warning: undefined });
    setTimeout(() => this.update({ testing: false }), TEST_MS);
  }
}
