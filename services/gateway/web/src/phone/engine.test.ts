import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { Engine } from './engine';
import { OFF, statusMessage } from './store';

const fake = vi.hoisted(() => ({ links: [], microphone: new EventTarget(), refusal: '' }));
const TALKING = { registered: true, call: { id: 1, state: 'talking' }, muted: false, opus: false, closed: null };

vi.mock('../api/client', () => ({}));
vi.mock('./headset', () => ({ hid: () => undefined, pairedHeadset: async () => undefined }));
vi.mock('./link', () => ({
  Unreachable: class extends Error {},
  Link: class {
    open = async () => (fake.links.push(this) > 1 && fake.nodeDown ? new Promise(() => {}) : TALKING);
    quality = async () => ({ roundTripMs: 4, lossPercent: 0 });
    silentMs = () => 0;
    setMicrophone() {}
    send() {}
    close() {}
  },
}));
vi.mock('./sound', async (original) => ({
  ...(await original()),
  Sound: class {
    microphone = fake.microphone;
    async open() {
      if (fake.refusal) throw new DOMException('', fake.refusal);
    }
    level = () => 1;
    play() {}
    ring() {}
    beep() {}
    close() {}
  },
}));

/** The Web Locks API, for one name. */
class Locks {
  holder;
  waiting = [];

  request(name, { steal, signal }, callback) {
    return new Promise((resolve, reject) => {
      const request = { name, callback, resolve, reject };
      signal?.addEventListener('abort', () => {
        if (!this.waiting.includes(request)) return;
        this.waiting = this.waiting.filter((it) => it !== request);
        reject(signal.reason);
      });
      if (steal) this.holder?.reject(new DOMException('', 'AbortError'));
      this.waiting[steal ? 'unshift' : 'push'](request);
      if (steal || !this.holder) void this.grantNext();
    });
  }

  /** Called from outside, it is the closing of the holder's tab. */
  async grantNext() {
    const request = (this.holder = this.waiting.shift());
    if (!request) return;
    request.resolve(await request.callback());
    if (this.holder === request) void this.grantNext();
  }

  query = async () => ({ held: this.holder ? [this.holder] : [] });
}

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

async function openTab(takeOver = false) {
  const tab = { state: OFF, restart: vi.fn() };
  void new Engine('agt_anna', (state) => (tab.state = state), tab.restart).start(takeOver);
  await pass(0);
  return tab;
}

beforeEach(() => {
  vi.useFakeTimers();
  Object.assign(fake, { links: [], microphone: new EventTarget(), refusal: '', nodeDown: false });
  const stored = new Map();
  vi.stubGlobal('localStorage', {
    getItem: (key) => stored.get(key) ?? null,
    setItem: (key, value) => stored.set(key, value),
    removeItem: (key) => stored.delete(key),
  });
  vi.stubGlobal('window', Object.assign(new EventTarget(), { isSecureContext: true, setTimeout }));
  vi.stubGlobal('navigator', { locks: new Locks(), mediaDevices: new EventTarget() });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('a tab takes the phone back when the tab that took it is closed', async () => {
  const first = await openTab();
  await openTab(true);
  await pass(60_000);
  expect(first.state.status).toBe('elsewhere');
  expect(first.restart).not.toHaveBeenCalled();
  void navigator.locks.grantNext();
  await pass(2000);
  expect(first.restart).toHaveBeenCalledOnce();
});

test('a tab that reloads keeps the phone', async () => {
  const first = await openTab();
  await openTab(true);
  void navigator.locks.grantNext();
  await pass(1000);
  const reloaded = await openTab();
  await pass(5000);
  expect(reloaded.state.status).toBe('ready');
  expect(first.restart).not.toHaveBeenCalled();
});

test('a phone that has stopped in one tab does not start in another', async () => {
  const first = await openTab();
  await openTab(true);
  fake.links[1].silentMs = () => 60_000;
  fake.links[1].onLost();
  await pass(5000);
  expect(first.state.status).toBe('asleep');
  expect(first.restart).not.toHaveBeenCalled();
});

test('the phone starts again when its only microphone returns', async () => {
  const tab = await openTab();
  fake.refusal = 'NotFoundError';
  fake.microphone.dispatchEvent(new Event('ended'));
  await pass(5000);
  expect(tab.state).toMatchObject({ status: 'failed', trouble: 'microphone' });
  for (let count = 0; count < 3; count++) navigator.mediaDevices.dispatchEvent(new Event('devicechange'));
  await pass(1000);
  expect(tab.restart).toHaveBeenCalledOnce();
});

test('a blocked microphone has its own message, and the phone starts when it is allowed', async () => {
  const permission = new EventTarget();
  navigator.permissions = { query: async () => permission };
  fake.refusal = 'NotAllowedError';
  const tab = await openTab();
  expect(tab.state.trouble).toBe('denied');
  permission.dispatchEvent(new Event('change'));
  await pass(1000);
  expect(tab.restart).toHaveBeenCalledOnce();
});

test('a lost connection has no quality', async () => {
  const tab = await openTab();
  await pass(1000);
  expect(tab.state.quality).toBeDefined();
  fake.nodeDown = true;
  fake.links[0].onLost();
  await pass(3000);
  expect(tab.state).toMatchObject({ reconnecting: true, quality: undefined });
});

test('the status tells a call and the end of the shift from a phone that is ready or switched off', async () => {
  const tab = await openTab();
  expect(statusMessage(tab.state)).toBe('phone.status.inCall');
  fake.links[0].onState({ ...TALKING, call: null });
  expect(statusMessage(tab.state)).toBe('phone.status.ready');
  fake.links[0].onState({ ...TALKING, call: null, closed: 'signedOut' });
  expect(statusMessage(tab.state)).toBe('phone.status.signedOut');
});
