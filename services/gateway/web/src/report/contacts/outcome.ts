/** How a contact came out, in words a client uses. */

import type { Contact } from '../../api/queries';
import type { MessageId } from '../../i18n/languages';

const CAUSES = {
  completed: 'cause.completed',
  abandoned: 'cause.abandoned',
  left_in_flow: 'cause.leftInFlow',
  closed: 'cause.closed',
  blocked: 'cause.blocked',
  unknown_number: 'cause.unknownNumber',
  overloaded: 'cause.overloaded',
  flowed_out: 'cause.flowedOut',
  media_lost: 'cause.interrupted',
  drained: 'cause.interrupted',
  signalling_failed: 'cause.interrupted',
  not_reached: 'cause.notReached',
  called_off: 'cause.calledOff',
} as const satisfies Record<string, MessageId>;

/** Whether a voice bot resolved the call, and the flow sent it to no queue or voicemail. */
export const resolvedByBot = (of: Contact): boolean =>
  of.botConversations.at(-1)?.outcome === 'resolved' && of.queueSegments.length === 0 && of.voicemailMs === undefined;

/** A message that may use `waited`. */
export function outcomeId(of: Contact): MessageId {
  if (resolvedByBot(of)) return 'cause.botResolved';
  if (of.endedAtMs !== '0') return CAUSES[of.cause as keyof typeof CAUSES] ?? 'cause.other';
  if (of.connectedAtMs !== '0') return 'cause.talking';
  if (of.origin === 'callback') return 'cause.scheduled';
  if (of.origin === 'manual_outbound' || of.origin === 'campaign') return 'cause.dialling';
  if (of.queueSegments.at(-1)?.outcome === 'waiting') return 'cause.waiting';
  return of.channel === 'voice' ? 'cause.greeted' : 'cause.opened';
}
