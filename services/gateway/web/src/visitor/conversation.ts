/** A visitor's side of a thread: the stream that resumes by message number, and an outbox that retries with the same id. */

import { randomId, upload } from '../api/attachments';
import { EventText } from '../api/eventText';
import { passing, Problem } from '../api/problem';
import type { Visitor } from './protocol';
import type { Survey } from './ratingForm';

/** The service sends something every 5 s. */
const SILENT_MS_MAX = 30_000;
const PAUSE_MS = 1000;
const PAUSE_MS_MAX = 15_000;
const TYPING_EVERY_MS = 3000;
/** Enough for 10 MB from a phone. */
const SEND_MS_MAX = { text: 20_000, files: 150_000 };

export interface ChatMessage {
  number: number;
  from: 'visitor' | 'agent' | 'automatic';
  /** The frame's id of a visitor's message. */
  id: string;
  name: string;
  atMs: number;
  text: string;
  files: { name: string; mediaType: string; byteCount: number }[];
}

/** An event of the stream: the whole state, and the new messages. */
export interface ChatEvent {
  threadId: string;
  state: 'none' | 'bot' | 'waiting' | 'active' | 'finished';
  messages: ChatMessage[];
  agentName: string;
  agentTyping: boolean;
  place: number;
  /** Whether unread replies go to the visitor by e-mail. */
  answersByMail: boolean;
  /** Only while the state is `finished`. */
  survey: Survey | null;
}

export interface Outgoing {
  id: string;
  text: string;
  files: File[];
  name: string;
  /** `stored` until the stream shows it. */
  status: 'sending' | 'stored' | 'refused';
}

export interface Availability {
  online: boolean;
  offlineForm: boolean;
}

export class Conversation {
  /** The last event, with all messages of its thread. */
  thread: ChatEvent = {
    threadId: '',
    state: 'none',
    messages: [],
    agentName: '',
    agentTyping: false,
    place: 0,
    answersByMail: false,
    survey: null,
  };
  outbox: Outgoing[] = [];
  connection: 'connecting' | 'open' | 'lost' | 'unauthorised' = 'connecting';
  private stream = new AbortController();
  private readonly sleepers = new Set<() => void>();
  private flushing = false;
  private typedAt = 0;

  constructor(
    /** As `/chat/inb_site`. */
    private readonly base: string,
    public visitor: Visitor,
    private readonly changed: () => void,
  ) {}

  /** Opens the stream anew at once. After a phone's sleep, a dead connection looks like a quiet one. */
  reconnect(): void {
    this.stream.abort();
    void this.follow((this.stream = new AbortController()).signal);
    for (const wake of this.sleepers) wake();
  }

  send(text: string, files: File[], name: string): void {
    this.outbox.push({ id: randomId(), text, files, name, status: 'sending' });
    this.typedAt = 0;
    this.changed();
    void this.flush();
  }

  discard(id: string): void {
    this.outbox = this.outbox.filter((it) => it.id !== id);
    this.changed();
  }

  async sendOffline(form: { id: string; name: string; email: string; text: string }): Promise<void> {
    await this.post('messages', { ...form, pageUrl: this.visitor.pageUrl, offline: true });
  }

  /** The address is no message: it bypasses the outbox, and the stream does not repeat it. */
  async leaveAddress(email: string): Promise<void> {
    await this.post('messages', { id: randomId(), email });
  }

  /** The draft itself never leaves the browser. */
  typing(): void {
    if (this.thread.state !== 'active' || Date.now() - this.typedAt < TYPING_EVERY_MS) return;
    this.typedAt = Date.now();
    this.signal({ typing: true }).catch(() => {});
  }

  async signal(signal: { typing: true } | { readNumber: number } | { ended: true }): Promise<void> {
    await this.post('signals', signal);
  }

  async availability(): Promise<Availability> {
    return (await this.request('availability', { signal: AbortSignal.timeout(SEND_MS_MAX.text) })).json();
  }

  async file(number: number, index: number): Promise<Blob> {
    return (await this.request(`files/${number}/${index}`)).blob();
  }

  private async request(path: string, init: RequestInit = {}): Promise<Response> {
    const { token, identity } = this.visitor;
    const headers = { 'content-type': 'application/json', 'x-visitor-token': token, 'x-visitor-identity': identity };
    const response = await fetch(`${this.base}/${path}`, { ...init, headers, credentials: 'omit', cache: 'no-store' });
    if (!response.ok) throw await Problem.of(response);
    return response;
  }

  private post(path: string, body: object, msMax = SEND_MS_MAX.text): Promise<Response> {
    return this.request(path, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(msMax) });
  }

  /** Backs off with jitter, so that the visitors of a restarted gateway do not return all at once. */
  private pause(failureCount: number): Promise<void> {
    const ms = Math.min(PAUSE_MS * 2 ** failureCount, PAUSE_MS_MAX) * (0.5 + Math.random() / 2);
    return new Promise((resolve) => {
      const wake = () => this.sleepers.delete(wake) && resolve();
      this.sleepers.add(wake);
      setTimeout(wake, ms);
    });
  }

  /** Sends one message at a time, so that they keep their order. */
  private async flush(): Promise<void> {
    if (this.flushing) return;
    this.flushing = true;
    for (let failureCount = 0, next; (next = this.outbox.find((it) => it.status === 'sending'));) {
      const { id, text, name } = next;
      try {
        const files = await Promise.all(next.files.map(upload));
        const msMax = SEND_MS_MAX[files.length > 0 ? 'files' : 'text'];
        await this.post('messages', { id, text, files, name, pageUrl: this.visitor.pageUrl }, msMax);
        [next.status, failureCount] = ['stored', 0];
      } catch (error) {
        // The site is asked for a new identity token, and the message waits for it.
        if (unauthorised(error)) this.connection = 'unauthorised';
        else if (!passing(error) || unreadable(error)) next.status = 'refused';
        this.changed();
        if (next.status === 'sending') await this.pause(failureCount++);
      }
    }
    this.flushing = false;
  }

  private async follow(signal: AbortSignal): Promise<void> {
    for (let failureCount = 0; !signal.aborted; failureCount++) {
      const silence = new AbortController();
      const watch = () => setTimeout(() => silence.abort(), SILENT_MS_MAX);
      let timer = watch();
      let failure: unknown;
      try {
        const after = `thread=${this.thread.threadId}&after=${this.thread.messages.at(-1)?.number ?? 0}`;
        const response = await this.request(`events?${after}`, { signal: AbortSignal.any([signal, silence.signal]) });
        const [reader, text] = [response.body!.pipeThrough(new TextDecoderStream()).getReader(), new EventText()];
        for (let read; !(read = await reader.read()).done && !signal.aborted; failureCount = 0) {
          clearTimeout(timer);
          timer = watch();
          for (const { data } of text.take(read.value)) this.take(JSON.parse(data));
        }
      } catch (error) {
        failure = error;
      }
      clearTimeout(timer);
      silence.abort();
      if (signal.aborted) return;
      this.connection = unauthorised(failure) ? 'unauthorised' : 'lost';
      this.changed();
      await this.pause(failureCount);
    }
  }

  private take(event: ChatEvent): void {
    const known = event.threadId === this.thread.threadId ? this.thread.messages : [];
    const added = event.messages.filter((it) => it.number > (known.at(-1)?.number ?? 0));
    this.thread = { ...event, messages: [...known, ...added] };
    this.outbox = this.outbox.filter((it) => !added.some(({ id }) => id === it.id));
    this.connection = 'open';
    this.changed();
  }
}

const unauthorised = (error: unknown): boolean => error instanceof Problem && error.status === 401;

/** The file was moved or deleted after it was chosen. */
const unreadable = (error: unknown): boolean => error instanceof DOMException && error.name.startsWith('Not');
