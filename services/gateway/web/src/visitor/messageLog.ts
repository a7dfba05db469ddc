/** The messages of the chat frame. Each is added once and then left alone, so that a screen reader announces only new ones. */

import { isRaster, saveBlob, sizeOf } from '../api/attachments';
import type { ChatMessage, Conversation, Outgoing } from './conversation';
import { button, element, setText, withLinks } from './dom';
import { RatingForm } from './ratingForm';
import type { Texts } from './texts';

/** The log follows new messages unless the visitor has scrolled further up than this. */
const FOLLOW_PX = 80;

export class MessageLog {
  readonly element: HTMLElement;
  private readonly stored = element('div', { role: 'log' });
  private readonly pending = element('div');
  private readonly typing = element('p', { className: 'quiet typing' });
  private rating: RatingForm | undefined;
  private shown = { threadId: '', count: 0, outbox: '' };
  private following = true;

  constructor(
    private readonly t: Texts,
    private readonly conversation: Conversation,
    greeting: string,
    private readonly warn: (text: string) => void,
  ) {
    const first = greeting && element('div', { className: 'message' }, element('p', { className: 'bubble' }, greeting));
    const content = element('div', {}, first, this.stored, this.pending, this.typing);
    const log = element('section', { className: 'log', tabIndex: 0, ariaLabel: t.messages }, content);
    log.addEventListener(
      'scroll',
      () => (this.following = log.scrollHeight - log.scrollTop - log.clientHeight < FOLLOW_PX),
    );
    const resized = new ResizeObserver(() => this.following && log.scrollTo(0, log.scrollHeight));
    for (const it of [log, content]) resized.observe(it);
    this.element = log;
  }

  render(): void {
    const { thread, outbox } = this.conversation;
    if (thread.threadId !== this.shown.threadId) {
      this.stored.replaceChildren();
      this.shown.count = 0;
    }
    this.stored.append(...thread.messages.slice(this.shown.count).map((it) => this.message(it)));
    const key = outbox.map((it) => `${it.id} ${it.status === 'refused'}`).join();
    if (key !== this.shown.outbox) {
      this.pending.replaceChildren(...outbox.map((it) => this.outgoing(it)));
      this.following = true;
    }
    this.shown = { threadId: thread.threadId, count: thread.messages.length, outbox: key };
    setText(this.typing, thread.agentTyping ? this.t.typing(thread.agentName) : '');
    this.renderSurvey();
  }

  /** The survey scrolls with the messages, so that it never pushes the composer out of a small frame. */
  private renderSurvey(): void {
    const { survey } = this.conversation.thread;
    if (survey?.token !== this.rating?.token) {
      this.rating?.element.remove();
      // A visitor who returns after the survey has expired needs no word about it.
      this.rating = survey && !survey.expired ? new RatingForm(this.t, survey.token, survey.question) : undefined;
      if (this.rating) this.typing.after(this.rating.element);
    }
    if (survey) this.rating?.update(survey);
  }

  private message(of: ChatMessage): HTMLElement {
    const { t } = this;
    const own = of.from === 'visitor';
    const author = own ? t.you : of.name || t[of.from === 'agent' ? 'agent' : 'automatic'];
    const today = new Date(of.atMs).toDateString() === new Date().toDateString();
    const time = new Date(of.atMs).toLocaleString(t.locale, {
      dateStyle: today ? undefined : 'medium',
      timeStyle: 'short',
    });
    const files = of.files.map((it, index) => this.file(it, () => this.conversation.file(of.number, index)));
    return element(
      'div',
      { className: own ? 'message own' : 'message' },
      element('p', { className: 'quiet' }, `${author}, ${time}`),
      element('p', { className: 'bubble', dir: 'auto' }, ...(own ? [of.text] : withLinks(of.text)), ...files),
    );
  }

  private file({ name, mediaType, byteCount }: ChatMessage['files'][number], load: () => Promise<Blob>): HTMLElement {
    const failed = () => this.warn(this.t.fileFailed);
    const save = () => load().then((blob) => saveBlob(blob, name), failed);
    const link = button(`${name} (${sizeOf(byteCount, this.t.locale)})`, 'file', save);
    const preview = (blob: Blob) =>
      element('img', { alt: '', src: URL.createObjectURL(blob.slice(0, blob.size, mediaType)) });
    // Without a preview the link still works, and reports its own failure.
    if (isRaster(mediaType))
      load().then(
        (blob) => link.prepend(preview(blob)),
        () => {},
      );
    return link;
  }

  private outgoing({ id, text, files, status }: Outgoing): HTMLElement {
    const { t } = this;
    const remove = button(t.remove, 'link', () => this.conversation.discard(id));
    return element(
      'div',
      { className: 'message own' },
      status === 'refused'
        ? element('p', { className: 'warning', role: 'alert' }, `${t.notSent} `, remove)
        : element('p', { className: 'quiet' }, t.sending),
      element('p', { className: 'bubble', dir: 'auto' }, [text, ...files.map((it) => it.name)].join('\n').trim()),
    );
  }
}
