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
  case: 'origin.case',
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
  consultation: 'segment.consulted',
  callback: 'origin.callback',
  outbound: 'origin.outbound',
};

const COMPLETIONS: Words = {
  no_answer_needed: 'completion.no_answer_needed',
  spam: 'completion.spam',
  unanswered: 'completion.unanswered',
};

/** A contact's result: why it got no reply, and the name of its wrap-up code. After a reply, a last "thanks" is no result. */
export function resultText(
  t: (id: MessageId) => string,
  { completionResult, agentMessageCount }: { completionResult: string; agentMessageCount: number },
  codeName: string,
): string {
  const served = completionResult === 'no_answer_needed' && agentMessageCount > 0;
  return [served ? '' : translated(t, COMPLETIONS, completionResult), codeName].filter(Boolean).join(' · ');
}

/** A word in the reader's language; itself when the portal does not know it. */
export function translated(t: (id: MessageId) => string, words: Words, word: string): string {
  const id = Object.hasOwn(words, word) ? words[word] : undefined;
  return id ? t(id) : word;
}
