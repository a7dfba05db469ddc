/** The messages between the loader, which runs in the client's page, and the chat frame. Types only: the loader imports no code. */

/** What the gateway tells every visitor of an inbox. */
export interface ChatConfig {
  title: string;
  greeting: string;
  /** Empty, or `#rrggbb`. */
  color: string;
  language: string;
  textLengthMax: number;
  fileBytesMax: number;
  /** Whether a visitor can leave an address, and get the answer by e-mail. */
  mailAnswers: boolean;
}

export interface Visitor {
  /** 128 random bits, which the loader keeps in the site's storage. */
  token: string;
  /** The JWT that the client's server signed; empty for an anonymous visitor. */
  identity: string;
  /** Without query and fragment, which may hold secrets. */
  pageUrl: string;
}

/** The loader's state. It is sent whole after each change. */
export interface ToFrame extends Visitor {
  type: 'trunkline-chat';
  /** The last message that the visitor has seen. */
  readNumber: number;
  language: string;
  /** Whether the panel is open. */
  shown: boolean;
}

export type ToLoader =
  | { type: 'ready' | 'close' | 'identityRefused' }
  /** `live` while a reply may come, so that the next page loads the frame without a click. */
  | { type: 'state'; unreadCount: number; readNumber: number; live: boolean };
