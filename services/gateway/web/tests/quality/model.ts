/** A server on loopback, in the place of a language model and of speech-to-text. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer, json } from 'node:stream/consumers';

import { MARKUP } from '../support/scene';

export const GREETING = 'Welcome to Helio';

export class MockModel {
  /** While this is set, its answers are no JSON. */
  broken = false;

  readonly server = createServer(async (request, response) => {
    if (request.url?.endsWith('/transcriptions')) {
      await buffer(request);
      response.end(JSON.stringify({ text: GREETING }));
      return;
    }
    const { messages } = (await json(request)) as { messages: [{ content: string }, { content: string }] };
    const answer = answerTo(messages[0].content, JSON.parse(messages[1].content));
    const message = { content: this.broken ? 'Sorry' : JSON.stringify(answer) };
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ model: 'mock', choices: [{ message }], usage: { total_tokens: 100 } }));
  });

  /** Resolves to the cluster's settings. */
  async listen(): Promise<string[]> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    const base = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/v1`;
    return [`quality.llm.url=${base}/chat/completions`, `quality.speech.url=${base}/audio/transcriptions`];
  }
}

/** It answers `greeted` and `named` by the agent's greeting, and `solved` always with yes. */
function answerTo(instructions: string, lines: { line: number; speaker: string; text: string }[]): object {
  if (instructions.includes('`summary`'))
    return { summary: `The customer wrote: ${lines.at(-1)?.text} ${MARKUP}`, wrap_up_code: 'solved' };
  const { line, text: quotation } = lines.find((it) => it.speaker === 'agent') ?? lines[0]!;
  const greeted = { line, quotation, verdict: quotation.includes(GREETING) ? 'yes' : 'no' };
  return { greeted, named: greeted, solved: { line, quotation, verdict: 'yes' } };
}
