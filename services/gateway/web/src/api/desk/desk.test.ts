import { focusManager, QueryClient, QueryObserver } from '@tanstack/react-query';
import { expect, test, vi } from 'vitest';

import { heartbeatQuery } from './desk';

vi.hoisted(() => {
  vi.stubGlobal('window', new EventTarget());
  vi.stubGlobal('localStorage', { length: 0, getItem: () => null });
});
const send = vi.hoisted(() => vi.fn<() => Promise<unknown>>());
vi.mock('../client', () => ({ api: { POST: send }, body: (answer: unknown) => answer }));
vi.mock('../../session/key', () => ({ session: { listen: () => {} } }));

test('a hidden tab goes on with its heartbeats after one has failed', async () => {
  vi.useFakeTimers();
  focusManager.setFocused(false);
  send.mockRejectedValueOnce(new TypeError('offline')).mockResolvedValue({ expiresAtMs: '1' });
  const stop = new QueryObserver(new QueryClient(), heartbeatQuery('agt_anna', 'ses_1')).subscribe(() => {});
  await vi.advanceTimersByTimeAsync(16_000);
  expect(send).toHaveBeenCalledTimes(2);
  await vi.advanceTimersByTimeAsync(90_000);
  expect(send).toHaveBeenCalledTimes(4);
  stop();
});
