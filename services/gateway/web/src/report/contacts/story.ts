/** The facts of a contact that a client wants to read, as sentences in the reader's language. */

import type { Contact, Fact } from '../../api/queries';
import type { MessageId } from '../../i18n/languages';
import { CLOCK_SKEW_MS, type Span } from './seconds';

const SENTENCES: Record<string, MessageId> = {
  CaseWorkBegun: 'story.caseWork',
  PromptStarted: 'story.prompt',
  BotStarted: 'story.botStarted',
  ContactQueued: 'story.queued',
  OfferMade: 'story.offered',
  OfferDeclined: 'story.declined',
  OfferUnanswered: 'story.unanswered',
  ContactConnected: 'story.connected',
  LegHeld: 'story.held',
  LegRetrieved: 'story.retrieved',
  ConversationInterrupted: 'story.interrupted',
  ConversationResumed: 'story.resumed',
  ContactDisconnected: 'story.disconnected',
  ContactAbandoned: 'story.abandoned',
  ContactFlowedOut: 'story.flowedOut',
  OutsideConnected: 'story.outside',
  CallbackPromised: 'story.promised',
  CallPlaced: 'story.placed',
  CallbackBegun: 'story.calledBack',
  CallbackFailed: 'story.callbackFailed',
  ConsultationBegan: 'story.consulted',
  ConsultationEnded: 'story.consultationEnded',
  AttemptBegun: 'story.attemptBegun',
  AttemptAnswered: 'story.attemptAnswered',
  AttemptAbandoned: 'story.attemptAbandoned',
  MachineMessageRequested: 'story.machineMessageRequested',
  MachineMessageLeft: 'story.machineMessageLeft',
  OptOutHeard: 'story.optOut',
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
};

/** By the last word of AnswerClassified's text. No field of the fact has the verdict. */
const VERDICTS: Record<string, MessageId> = {
  person: 'story.detectedPerson',
  machine: 'story.detectedMachine',
  unknown: 'story.detectedSilence',
};

const BOT_OUTCOMES: Record<string, MessageId> = {
  resolved: 'story.botResolved',
  'handed over': 'story.botHandedOver',
  'zero out': 'story.botZeroOut',
  silence: 'story.botSilence',
  'time limit': 'story.botTimeLimit',
  failed: 'story.botFailed',
  'hung up': 'story.botHungUp',
};

/** Only the text of BotEnded has its outcome and failure. */
function botEndOf({ text }: Fact): { outcome: string; failure: string | undefined } {
  const [, outcome = '', failure] = /: ([a-z ]+)(?: \((.*)\))?$/s.exec(text) ?? [];
  return { outcome, failure };
}

/** A call to an interpreter line has the facts of a consulted number. Its record tells them apart, by their times. */
const INTERPRETER_STEPS: Record<string, [time: `${'called' | 'answered' | 'joined' | 'ended'}AtMs`, MessageId]> = {
  OutsideCalled: ['calledAtMs', 'interpreter.called'],
  OutsideConnected: ['answeredAtMs', 'interpreter.answered'],
  ContactJoined: ['joinedAtMs', 'interpreter.joined'],
  OutsideFailed: ['endedAtMs', 'interpreter.failed'],
  OutsideDisconnected: ['endedAtMs', 'interpreter.ended'],
};

function interpreterSentence(fact: Fact, { interpreterCalls = [] }: Kind): Sentence | undefined {
  const step = INTERPRETER_STEPS[fact.name];
  const call = step && interpreterCalls.find((it) => it[step[0]] === fact.occurredAtMs);
  return call && { fact, id: step[1], language: call.language };
}

/** An outbound call and a takeover reuse the facts of callbacks and consultations, which would mislead as sentences. */
const NOT_OF_OUTBOUND = new Set(['ContactArrived', 'ContactQueued', 'CallbackPromised', 'CallbackBegun']);
const NOT_OF_TAKEOVER = new Set(['ConsultationBegan', 'ConsultationEnded', 'ContactTransferred']);

interface Kind {
  channel: string;
  origin: string;
  interpreterCalls?: Contact['interpreterCalls'];
}

function sentenceOf(fact: Fact, { channel, origin }: Kind): MessageId | undefined {
  if (['manual_outbound', 'campaign'].includes(origin) && NOT_OF_OUTBOUND.has(fact.name)) return undefined;
  if (fact.takenOver && NOT_OF_TAKEOVER.has(fact.name)) return undefined;
  switch (fact.name) {
    case 'ContactArrived':
      return channel === 'voice' && origin === 'inbound' ? 'story.arrived' : 'story.opened';
    case 'AnswerClassified':
      return VERDICTS[fact.text.split(' ').at(-1) ?? ''];
    case 'BotEnded':
      return BOT_OUTCOMES[botEndOf(fact).outcome] ?? 'fact.BotEnded';
    case 'ConsultationRequested':
      return fact.takenOver ? 'story.takesOver' : 'story.consults';
    case 'ContactJoined':
      return fact.agentId ? 'story.joined' : 'story.joinedExternal';
    case 'ContactTransferred':
      if (fact.otherAgentId) return 'story.transferred';
      return fact.queueId ? 'story.transferredToQueue' : 'story.transferredExternal';
    default:
      return SENTENCES[fact.name];
  }
}

export interface Sentence {
  fact: Fact;
  id: MessageId;
  /** Why a bot failed, as the server words it. */
  failure?: string;
  /** The tag of an interpreter's language. */
  language?: string;
  /** What happens to the charge at this moment. */
  charge?: MessageId;
}

/** The facts at which counted time can begin or end. */
const BOUNDS = /^(Contact(Connected|Joined|Disconnected|Ended)|Leg|WrapUp|Consultation[BE]|Outside[CD]|Prompt|Bot)/;

/** `counted` are the seconds that a price counts, in order. */
export function story(facts: Fact[], contact: Kind, counted: Span[]): Sentence[] {
  // Routing never queued an imported call, so its request for the queue stands in.
  const routed = facts.some((fact) => fact.name === 'ContactQueued');
  const sentences = facts.flatMap((fact): Sentence[] => {
    const ofInterpreter = interpreterSentence(fact, contact);
    if (ofInterpreter) return [ofInterpreter];
    const standsIn = !routed && fact.name === 'ContactQueueRequested';
    const id = sentenceOf(standsIn ? { ...fact, name: 'ContactQueued' } : fact, contact);
    return id ? [{ fact, id, failure: id === 'story.botFailed' ? botEndOf(fact).failure : undefined }] : [];
  });
  const mark = (at: number, charge: MessageId) => {
    const distance = (it: Sentence) => Math.abs(Number(it.fact.occurredAtMs) - at);
    const near = sentences.filter((it) => !it.charge && BOUNDS.test(it.fact.name) && distance(it) < CLOCK_SKEW_MS);
    const [nearest] = near.toSorted((one, other) => distance(one) - distance(other));
    if (nearest) nearest.charge = charge;
  };
  counted.forEach(({ from, to }, index) => {
    mark(from, index === 0 ? 'story.chargeBegins' : 'story.chargeResumes');
    mark(to, index === counted.length - 1 ? 'story.chargeEnds' : 'story.chargePauses');
  });
  return sentences;
}
