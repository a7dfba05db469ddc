/** Server-sent events read with `fetch`, because `EventSource` cannot send a key (WHATWG HTML, section 9.2). */

import { fetchSigned } from './client';
import { EventText } from './eventText';
import { Problem } from './problem';

/** Every stream has an event each ten seconds at least. A longer silence means that the connection is lost. */
const SILENT_MS_MAX = 16_000;

/** The messages of one stream until it breaks. `after` is the id of the last event seen; empty for none. */
export async function* messages<T>(path: string, after: string, signal: AbortSignal): AsyncGenerator<[T, string]> {
  const silence = new AbortController();
  let timer = 0;
  const listen = () => {
    clearTimeout(timer);
    timer = window.setTimeout(() => silence.abort(new Error('the stream fell silent')), SILENT_MS_MAX);
  };
  try {
    listen();
    const request = new Request(path, {
      headers: after ? { 'last-event-id': after } : {},
      cache: 'no-store',
      signal: AbortSignal.any([signal, silence.signal]),
    });
    const response = await fetchSigned(request);
    if (!response.ok || !response.body) throw await Problem.of(response);
    const chunks = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const text = new EventText();
    for (;;) {
      const { done, value } = await chunks.read();
      if (done) return;
      listen();
      for (const event of text.take(value)) {
        if (event.kind === 'problem') throw Problem.from(response, JSON.parse(event.data));
        yield [JSON.parse(event.data) as T, event.id];
      }
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}
