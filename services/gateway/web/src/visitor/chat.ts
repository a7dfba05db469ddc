/** `/chat/<inbox>`: the chat frame. The loader in the parent page owns the visitor's token, and replaces the frame with the visitor. */

import './visitor.css';

import { Conversation, type Availability } from './conversation';
import { button, element, setText } from './dom';
import { composer, offlineForm } from './forms';
import { mailOffer } from './mailOffer';
import { MessageLog } from './messageLog';
import type { ChatConfig, ToFrame, ToLoader } from './protocol';
import { chooseTexts, type Texts } from './texts';

const base = location.pathname;
/** The content policy lets only the inbox's origins be the parent. */
const tell = (message: ToLoader) => parent.postMessage(message, '*');

function statusOf({ connection, thread }: Conversation, availability: Availability | undefined, t: Texts): string {
  if (connection === 'lost') return t.reconnecting;
  if (thread.state === 'waiting') return thread.place > 1 ? t.place(thread.place) : t.waiting;
  if (thread.state === 'active') return t.active(thread.agentName);
  if (thread.state === 'bot') return t.bot;
  if (availability?.online === false) return t.away;
  if (thread.state === 'finished') return t.finished;
  return availability ? t.online : '';
}

/** Builds the page, and returns the function that takes the loader's next state. */
function start(config: ChatConfig, first: ToFrame): (next: ToFrame) => void {
  const t = chooseTexts(first.language, config.language);
  const conversation = new Conversation(base, first, render);
  const warning = element('p', { className: 'warning', role: 'alert' });
  const context = { t, config, conversation, warn: (text: string) => setText(warning, text) };
  const log = new MessageLog(t, conversation, config.greeting, context.warn);
  const [writing, offline, mail] = [composer(context), offlineForm(context), mailOffer(context)];
  const status = element('p', { role: 'status' });
  const signIn = element('p', { className: 'offline' }, t.signIn);
  const end = button(t.end, 'end', () => conversation.signal({ ended: true }).catch(() => context.warn(t.tryAgain)));
  const close = button(t.close, 'icon', () => tell({ type: 'close' }), 'M3 6l5 5 5-5');
  let [shown, readNumber, told] = [false, first.readNumber, ''];
  let availability: Availability | undefined;

  function render(): void {
    const { thread, outbox, connection } = conversation;
    const live = thread.state !== 'none' && thread.state !== 'finished';
    const refused = connection === 'unauthorised';
    const begun = live || outbox.length > 0 || writing.text.value !== '';
    signIn.hidden = !refused;
    offline.hidden = refused || begun || !availability?.offlineForm || availability.online;
    writing.element.hidden = refused || !offline.hidden;
    writing.name.hidden = Boolean(conversation.visitor.identity) || thread.messages.length + outbox.length > 0;
    end.hidden = !live;
    setText(status, statusOf(conversation, availability, t));
    log.render();
    mail.render();

    const unread = thread.messages.filter((it) => it.from !== 'visitor' && it.number > readNumber);
    const reading = shown && !document.hidden;
    if (reading && unread.length > 0) {
      readNumber = unread.at(-1)!.number;
      // A lost read receipt is made up for by the next one.
      conversation.signal({ readNumber }).catch(() => {});
    }
    readNumber = connection === 'open' ? Math.min(readNumber, thread.messages.at(-1)?.number ?? 0) : readNumber;
    const unreadCount = reading ? 0 : unread.length;
    const state: ToLoader = refused ? { type: 'identityRefused' } : { type: 'state', unreadCount, readNumber, live };
    if ((refused || connection === 'open') && told !== JSON.stringify(state)) tell(state);
    if (refused || connection === 'open') told = JSON.stringify(state);
  }

  async function describe(): Promise<void> {
    // If the service is away, the stream says so.
    availability = await conversation.availability().catch(() => availability);
    render();
  }

  document.title = config.title || t.chat;
  if (config.color) document.body.style.setProperty('--brand', config.color);
  document.body.append(
    element('header', {}, element('div', {}, element('h1', {}, document.title), status), end, close),
    element('main', { className: 'chat' }, log.element, mail.element, warning, signIn, offline, writing.element),
  );
  document.addEventListener('visibilitychange', () => document.hidden || conversation.reconnect());
  document.addEventListener('keydown', ({ key }) => key === 'Escape' && tell({ type: 'close' }));
  addEventListener('online', () => conversation.reconnect());
  conversation.reconnect();

  return (next) => {
    const [renewed, opened] = [next.identity !== conversation.visitor.identity, next.shown && !shown];
    [conversation.visitor, shown] = [next, next.shown];
    if (renewed) conversation.reconnect();
    if (opened) void describe();
    render();
    // A panel that is open again after a reload leaves the focus in the page.
    if (opened && document.hasFocus()) writing.text.focus();
  };
}

const response = await fetch(`${base}/config`).catch(() => undefined);
if (response?.ok && parent !== window) {
  const config: ChatConfig = await response.json();
  let update: ((next: ToFrame) => void) | undefined;
  addEventListener('message', ({ source, data }: MessageEvent<ToFrame | undefined>) => {
    // Other scripts of the site may post to every frame.
    if (source === parent && data?.type === 'trunkline-chat') (update ??= start(config, data))(data);
  });
  tell({ type: 'ready' });
} else {
  const t = chooseTexts();
  const close = parent !== window && button(t.close, 'link', () => tell({ type: 'close' }));
  document.body.append(element('main', { className: 'case' }, element('h1', {}, t.unavailable), close));
}
