/** The API's words for channels, origins and roles, each with its message. */

import type { MessageId } from '../../i18n/languages';

type Words = Record<string, MessageId>;

export const CHANNELS: Words = {
  voice: 'channel.voice',
  chat: 'caller.chat',
  email: 'caller.email',
  task: 'caller.task',
};

export const ORIGINS: Words = {
  inbound: 'origin.inbound',
  callback: 'origin.callback',
  manual_outbound: 'origin.outbound',
  campaign: 'origin.campaign',
};

export const ROLES: Words = {
  first_handler: 'segment.first',
  blind_transfer: 'segment.blindTransfer',
  warm_transfer: 'segment.warmTransfer',
  consulted: 'segment.consulted',
  conference: 'segment.conference',
  takeover: 'segment.takeover',
  requeued: 'segment.requeued',
};

export const ENTRIES: Words = {
  first: 'segment.queued',
  overflow: 'segment.overflow',
  transfer: 'segment.transfer',
  requeue: 'segment.requeue',
  callback: 'origin.callback',
  outbound: 'origin.outbound',
};

/** A word in the reader's language; itself when the portal does not know it. */
export function translated(t: (id: MessageId) => string, words: Words, word: string): string {
  const id = Object.hasOwn(words, word) ? words[word] : undefined;
  return id ? t(id) : word;
}
