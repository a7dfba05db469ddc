/** What an agent has typed and not sent, by contact. The texts survive a reload of the tab, and end with the contact. */

import { useSyncExternalStore } from 'react';

export type MailAction = 'reply' | 'replyAll' | 'forward';
export type RecipientField = 'to' | 'cc' | 'bcc';

/** The fields of an e-mail that the agent has edited. An absent one follows the server's suggestion. */
export interface HeaderEdits extends Partial<Record<RecipientField, string[]>> {
  /** The message to answer or to forward; zero for the latest. */
  answeredNumber: string;
  subject?: string;
  /** The text after the chips of each field. */
  typed?: Partial<Record<RecipientField, string>>;
  /** The places of the message's files that a forward leaves out. */
  removedFiles?: number[];
}

export interface MailDraft {
  action: MailAction;
  /** A reply and a forward have their own recipients, so that a change of the tab cannot misdirect either. */
  reply: HeaderEdits;
  forward: HeaderEdits;
  quoted: boolean;
  signatureOmitted: boolean;
}

export const EMPTY_MAIL: MailDraft = {
  action: 'reply',
  reply: { answeredNumber: '0' },
  forward: { answeredNumber: '0' },
  quoted: true,
  signatureOmitted: false,
};

export type DraftBody = Pick<ReplyDraft, 'reply' | 'html' | 'files' | 'cannedReplyId' | 'variables'>;

export const EMPTY_BODY: DraftBody = { reply: '', html: '', files: [], cannedReplyId: '', variables: [] };

export interface ReplyDraft {
  mode: 'reply' | 'note';
  reply: string;
  note: string;
  /** The reply of an e-mail thread with its formatting. `reply` is its plain text. */
  html: string;
  mail: MailDraft;
  files: File[];
  cannedReplyId: string;
  /** The variables of the inserted canned replies. The reply cannot be sent while it contains one. */
  variables: string[];
  /** The id of a failed attempt with this very content, so that sending it again makes one message. */
  commandId: string;
  /** The forward while the reply is shown, and the reverse, so that neither gets the other's text or files. */
  hiddenTab: { action: MailAction; body: DraftBody };
  /** The e-mail is being sent. It stays in the draft, so that a failure has nothing to merge it with. */
  locked: boolean;
}

export const EMPTY_DRAFT: ReplyDraft = {
  ...EMPTY_BODY,
  mode: 'reply',
  note: '',
  mail: EMPTY_MAIL,
  commandId: '',
  hiddenTab: { action: 'forward', body: EMPTY_BODY },
  locked: false,
};
const PREFIX = 'trunkline-reply ';
const loaded = new Map<string, ReplyDraft>();
const listeners = new Set<() => void>();

/** `owner` is the agent's id and the contact's, with a space between them. */
export function draftOf(owner: string): ReplyDraft {
  const draft = loaded.get(owner) ?? { ...EMPTY_DRAFT, ...JSON.parse(sessionStorage.getItem(PREFIX + owner) ?? '{}') };
  loaded.set(owner, draft);
  return draft;
}

/** What is left once the e-mail is sent: the other tab's draft. The composer then shows the reply. */
export function afterMailSent({ mail, hiddenTab }: Pick<ReplyDraft, 'mail' | 'hiddenTab'>): Partial<ReplyDraft> {
  if (mail.action !== 'forward') return { ...EMPTY_BODY, mail: { ...EMPTY_MAIL, forward: mail.forward } };
  const reply = { ...EMPTY_MAIL, action: hiddenTab.action, reply: mail.reply, quoted: mail.quoted };
  return { ...hiddenTab.body, mail: reply, hiddenTab: EMPTY_DRAFT.hiddenTab };
}

export function editDraft(owner: string, change: Partial<ReplyDraft>): void {
  const draft = { ...draftOf(owner), commandId: '', ...change };
  loaded.set(owner, draft);
  const stored = JSON.stringify({ ...draft, locked: false }, (key, value) => (key === 'files' ? [] : value));
  sessionStorage.setItem(PREFIX + owner, stored);
  for (const listener of listeners) listener();
}

/** Forgets the agent's drafts for all other contacts. */
export function keepDrafts(agentId: string, contactIds: string[]): void {
  for (const key of Object.keys(sessionStorage)) {
    if (!key.startsWith(`${PREFIX}${agentId} `) || contactIds.some((it) => key.endsWith(` ${it}`))) continue;
    sessionStorage.removeItem(key);
    loaded.delete(key.slice(PREFIX.length));
  }
}

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useReplyDraft = (owner: string): ReplyDraft => useSyncExternalStore(listen, () => draftOf(owner));
