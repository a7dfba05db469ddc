/** The facts of a contact that a client wants to read, as sentences in the reader's language. */

import type { Fact } from '../api/queries';
import { nameOf } from '../format/names';
import type { MessageId } from '../i18n/languages';

const SENTENCES = {
  ContactArrived: 'story.arrived',
  PromptStarted: 'story.prompt',
  ContactQueued: 'story.queued',
  OfferMade: 'story.offered',
  OfferDeclined: 'story.declined',
  OfferUnanswered: 'story.unanswered',
  ContactConnected: 'story.connected',
  LegHeld: 'story.held',
  LegRetrieved: 'story.retrieved',
  ContactDisconnected: 'story.disconnected',
  ContactAbandoned: 'story.abandoned',
  ContactFlowedOut: 'story.flowedOut',
  OutsideConnected: 'story.outside',
  CallbackPromised: 'story.promised',
  CallPlaced: 'story.placed',
  CallbackBegun: 'story.calledBack',
  VoicemailLeft: 'story.voicemail',
  RecordingStarted: 'story.recordingStarted',
  RecordingPaused: 'story.recordingPaused',
  RecordingResumed: 'story.recordingResumed',
  RecordingEnded: 'story.recordingEnded',
  ListeningBegan: 'story.listeningBegan',
  ListeningEnded: 'story.listeningEnded',
  WrapUpStarted: 'story.wrapUp',
  WrapUpEnded: 'story.wrapUpEnded',
  ContactEnded: 'story.ended',
} as const satisfies Record<string, MessageId>;

export interface Sentence {
  fact: Fact;
  id: MessageId;
  /** The agent and the queue, as far as the fact names them. */
  values: { agent: string; queue: string };
}

export function story(facts: Fact[]): Sentence[] {
  return facts.flatMap((fact) => {
    const id = SENTENCES[fact.name as keyof typeof SENTENCES];
    const named = (kind: string) => nameOf(new RegExp(`\\b${kind}_[\\w-]+`).exec(fact.text)?.[0] ?? '');
    return id ? [{ fact, id, values: { agent: named('agt'), queue: named('que') } }] : [];
  });
}
