import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { Conversation } from './conversation';

const VISITOR = { token: 't', identity: '', pageUrl: '' };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** A stream with one event, which then stays silent until it is aborted. */
function stream(signal: AbortSignal, threadId: string, numbers: number[]): Response {
  const event = { threadId, state: 'active', messages: numbers.map((number) => ({ number, id: '' })) };
  const start = (controller: ReadableStreamDefaultController) => {
    controller.enqueue(new TextEncoder().encode(`data: ${JSON.stringify(event)}\n\n`));
    signal.addEventListener('abort', () => controller.error(signal.reason));
  };
  return new Response(new ReadableStream({ start }));
}

test('a silent stream resumes after its last message, repeats none, and follows a new thread', async () => {
  const events: [string, number[]][] = [
    ['thr_a', [1, 3]],
    ['thr_a', [3, 4]],
    ['thr_b', [1]],
  ];
  const asked: string[] = [];
  vi.stubGlobal('fetch', async (url: string, { signal }: { signal: AbortSignal }) =>
    stream(signal, ...events[asked.push(url) - 1]!),
  );
  const conversation = new Conversation('', VISITOR, () => {});
  conversation.reconnect();
  for (const expected of [[1, 3], [1, 3, 4], [1]]) {
    await vi.waitFor(() => expect(conversation.thread.messages.map((it) => it.number)).toEqual(expected), {
      timeout: 60_000,
    });
    if (asked.length < events.length) await vi.advanceTimersByTimeAsync(31_000);
  }
  expect(asked).toEqual(['/events?thread=&after=0', '/events?thread=thr_a&after=3', '/events?thread=thr_a&after=4']);
}, 60_000);

test('messages are retried in order with their ids, and a refused one holds up no other', async () => {
  const statuses = [503, 429, 200, 400, 200];
  const sent: { id: string; text: string }[] = [];
  vi.stubGlobal(
    'fetch',
    async (_: string, { body }: { body: string }) =>
      new Response('{}', { status: statuses[sent.push(JSON.parse(body)) - 1] }),
  );
  const conversation = new Conversation('', VISITOR, () => {});
  for (const text of ['one', 'two', 'three']) conversation.send(text, [], '');
  while (conversation.outbox.some((it) => it.status === 'sending')) await vi.advanceTimersByTimeAsync(1000);
  expect(conversation.outbox.map((it) => it.status)).toEqual(['stored', 'refused', 'stored']);
  expect(sent.map((it) => it.text)).toEqual(['one', 'one', 'one', 'two', 'three']);
  expect(new Set(sent.map((it) => it.id)).size).toBe(3);
});
