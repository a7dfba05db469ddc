/**
 * `/chat.js`: the script that a client puts into its pages (docs/configure/channels.md#web-chat). It draws the button, and loads the frame on the
 * first click. It is a classic script under 5 kB, and needs neither inline styles nor markup, so a strict content policy allows it.
 */

import type { ChatConfig, ToFrame, ToLoader } from './protocol';

interface Stored {
  token: string;
  /** The signed-in user that the token belongs to; empty for an anonymous visitor. */
  subject: string;
  shown?: boolean;
  live?: boolean;
  readNumber?: number;
}

const STYLE = `:host{all:initial}
button,iframe{position:fixed;z-index:2147483000;right:20px;border:0;box-shadow:0 4px 24px #10191f47}
button{bottom:20px;width:56px;height:56px;padding:15px;border-radius:50%;cursor:pointer}
button:focus-visible{outline:2px solid #fff;box-shadow:0 0 0 5px #14232d}
svg{display:block;fill:none;stroke:currentColor;stroke-width:1.4;stroke-linejoin:round}
b{position:absolute;top:-4px;right:-4px;min-width:22px;border-radius:11px;background:#c04a06;color:#fff;font:600 13px/22px system-ui}
iframe{bottom:88px;width:380px;height:min(620px,100dvh - 108px);border-radius:12px;background:#fff}
@media(max-width:480px),(max-height:480px){iframe{inset:0;width:100%;height:100dvh;border-radius:0}[aria-expanded=true]{display:none}}
@media print{:host{display:none}}`;

/** The `sub` of a JWT. The server checks the signature; here it only tells one user from the next. */
function subjectOf(identity: string): string {
  try {
    return identity && `:${JSON.parse(atob(identity.split('.')[1]!.replace(/-/g, '+').replace(/_/g, '/'))).sub}`;
  } catch {
    return identity;
  }
}

const newToken = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), (it) => it.toString(16).padStart(2, '0')).join('');

const svg = (parent: Element, name: string) =>
  parent.appendChild(document.createElementNS('http://www.w3.org/2000/svg', name));

const emit = (name: string) => dispatchEvent(new Event(`trunkline-chat-${name}`));

function install(script: HTMLScriptElement): void {
  const base = new URL(`chat/${script.dataset.inbox}`, script.src);
  const key = `trunkline-chat:${script.dataset.inbox}`;
  const root = document.createElement('div').attachShadow({ mode: 'open' });
  const button = root.appendChild(document.createElement('button'));
  const icon = svg(button, 'svg');
  const path = svg(icon, 'path');
  const badge = button.appendChild(document.createElement('b'));
  let identity = script.dataset.identity ?? '';
  let language = script.dataset.language || document.documentElement.lang;
  let visitor: Stored | undefined;
  let frame: HTMLIFrameElement | undefined;
  let unreadCount = 0;

  /** What is stored for the present user. A browser may refuse storage; the chat then lasts as long as the page. */
  function stored(): Stored | undefined {
    try {
      const found: Stored | null = JSON.parse(localStorage.getItem(key) ?? 'null');
      return found?.subject === subjectOf(identity) ? found : undefined;
    } catch {
      return undefined;
    }
  }

  function store(value?: Stored): void {
    try {
      if (value) localStorage.setItem(key, JSON.stringify(value));
      else localStorage.removeItem(key);
    } catch {
      // See `stored`.
    }
  }

  function render(): void {
    const shown = Boolean(visitor?.shown);
    const [title, unread] = language.startsWith('ru') ? ['Чат', 'новых сообщений'] : ['Chat', 'new messages'];
    button.setAttribute('aria-label', unreadCount ? `${title}, ${unread}: ${unreadCount}` : title);
    button.setAttribute('aria-expanded', `${shown}`);
    path.setAttribute('d', shown ? 'M3 6l5 5 5-5' : 'M2 3h12v8H7l-3 3v-3H2z');
    badge.textContent = unreadCount ? `${unreadCount}` : '';
    if (!visitor || !(frame || shown || visitor.live)) return;
    if (!frame) {
      frame = document.createElement('iframe');
      frame.title = title;
      frame.src = base.href;
      root.append(frame);
    }
    frame.hidden = !shown;
    const { token, readNumber = 0 } = visitor;
    const pageUrl = location.origin + location.pathname;
    const state: ToFrame = { type: 'trunkline-chat', token, identity, pageUrl, readNumber, language, shown };
    // A frame that is still loading has another origin, and asks for the state when it is ready.
    if (frame.dataset.ready) frame.contentWindow?.postMessage(state, base.origin);
  }

  function show(shown: boolean): void {
    if (shown) visitor ??= stored() ?? { token: newToken(), subject: subjectOf(identity) };
    if (visitor) store(Object.assign(visitor, { shown }));
    render();
    (shown ? frame : button)?.focus();
  }

  /** Removes the frame with its stream and screen, and goes on with what is stored for the present user. */
  function restart(): void {
    frame?.remove();
    frame = undefined;
    unreadCount = 0;
    visitor = stored();
    render();
  }

  function identify(token: string): void {
    const changed = subjectOf(token) !== subjectOf(identity);
    identity = token;
    if (!changed) return render();
    if (!stored()) store();
    restart();
  }

  addEventListener('message', ({ source, origin, data }: MessageEvent<ToLoader>) => {
    if (!frame || !visitor || source !== frame.contentWindow || origin !== base.origin) return;
    if (data.type === 'close') return show(false);
    if (data.type === 'identityRefused') return void emit('identity');
    if (data.type === 'state') {
      unreadCount = data.unreadCount;
      // Another tab may have signed out a moment ago.
      if (stored()?.token === visitor.token)
        store(Object.assign(visitor, { live: data.live, readNumber: data.readNumber }));
    }
    frame.dataset.ready = '1';
    render();
  });
  // Another tab signed out, or signed another user in.
  addEventListener('storage', () => {
    if (!visitor || stored()?.token === visitor.token) return;
    identity = '';
    restart();
  });
  button.addEventListener('click', () => show(!visitor?.shown));
  icon.setAttribute('viewBox', '0 0 16 16');
  icon.setAttribute('aria-hidden', 'true');
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);
  root.adoptedStyleSheets = [sheet];

  const signOut = () => {
    identity = '';
    store();
    restart();
  };
  Object.assign(window, { TrunklineChat: { open: () => show(true), close: () => show(false), identify, signOut } });
  if (identity && !stored()) store();

  // The gateway answers only the inbox's origins. Without an answer there is no button.
  void fetch(`${base}/config`).then(async (response) => {
    const config: ChatConfig = await response.json();
    if (!response.ok) throw new Error(`${base} is no web chat`);
    const color = config.color || '#14232d';
    language ||= config.language;
    // Black or white, whichever contrasts more. A browser without relative colours keeps white.
    sheet.insertRule(`button{background:${color};color:#fff;color:lch(from ${color} calc((49.44 - l)*infinity) 0 0)}`);
    visitor ??= stored();
    render();
    document.body.append(root.host);
    return emit('ready');
  });
}

install(document.currentScript as HTMLScriptElement);
