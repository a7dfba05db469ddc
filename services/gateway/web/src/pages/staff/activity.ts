/** Agent states as the desk and the floor show them. Each has a colour and a shape of its own. */

import type { Slot } from '../../api/desk/desk';
import type { Agent } from '../../api/operator';
import type { MessageId } from '../../i18n/languages';

/** In the order in which the floor lists them. */
export const STATE_NAMES = {
  unreachable: 'agent.unreachable',
  hold: 'agent.hold',
  talking: 'agent.talking',
  ringing: 'agent.ringing',
  wrapUp: 'agent.wrapUp',
  available: 'agent.available',
  break: 'agent.break',
  out: 'agent.out',
} as const satisfies Record<string, MessageId>;
export type State = keyof typeof STATE_NAMES;
export const STATES = Object.keys(STATE_NAMES) as State[];

const OF_ACTIVITY = {
  AGENT_ACTIVITY_UNSPECIFIED: 'out',
  AGENT_ACTIVITY_SIGNED_OUT: 'out',
  AGENT_ACTIVITY_NOT_READY: 'break',
  AGENT_ACTIVITY_READY: 'available',
  AGENT_ACTIVITY_RESERVED: 'ringing',
  AGENT_ACTIVITY_TALKING: 'talking',
  AGENT_ACTIVITY_WRAP_UP: 'wrapUp',
  AGENT_ACTIVITY_ON_HOLD: 'hold',
} as const satisfies Record<Agent['activity'], State>;

/** The reason for which agents are not ready while they call each other. */
export const INTERNAL_CALL = 'internal_call';

/** The not-ready reasons that the system sets. */
const SYSTEM_REASONS = new Map<string, MessageId>([
  ['', 'agent.notReady'],
  ['signed in', 'agent.notReady'],
  ['desktop gone', 'agent.disconnected'],
  ['missed offers', 'agent.missedOffers'],
]);

/** The message for a not-ready reason, with the value `reason`. Only a reason that a person chose is a break. */
export const notReadyName = (reason: string): MessageId => SYSTEM_REASONS.get(reason) ?? 'agent.breakFor';

/** The time at which a timed break ends; zero without one. The end of an internal call is only a lease. */
export const breakEndsAtMs = ({ reason, untilMs }: Agent): number => (reason === INTERNAL_CALL ? 0 : Number(untilMs));

/** The API uses the zero value of `Channel` for voice. */
export const isVoice = ({ channel }: Pick<Slot, 'channel'>): boolean => channel === 'CHANNEL_UNSPECIFIED';

export const takesCalls = ({ channels }: Agent): boolean => channels.length === 0 || channels.some(isVoice);

/** An agent who waits on an open line for a campaign's next call is reserved, but has no contact. */
export const standsBy = (slot: Slot): boolean => Boolean(slot.campaignId) && !slot.contactId;

/** Whether the browser phone's call is a campaign's open line. It stays up between conversations. */
export const isOpenLine = ({ number }: { number: string }): boolean => number === 'campaign';

/** The slots that have a contact. */
export const contactSlots = (agent: Agent | undefined): Slot[] => agent?.slots.filter((it) => !standsBy(it)) ?? [];

export function stateOf(agent: Agent): State {
  const waits = agent.activity === 'AGENT_ACTIVITY_RESERVED' && agent.slots.some(standsBy);
  const state = waits ? 'available' : OF_ACTIVITY[agent.activity];
  const noPhone = state === 'available' && !agent.reachable && takesCalls(agent);
  return state !== 'out' && (agent.lost || noPhone) ? 'unreachable' : state;
}

/** Whether all the agent's contacts are outside the reader's scope. The gateway then gives the activity without a slot. */
export const busyElsewhere = (agent: Agent): boolean =>
  agent.slots.length === 0 && !agent.contactId && !['available', 'break', 'out'].includes(OF_ACTIVITY[agent.activity]);

export const slotState = (slot: Slot): State => OF_ACTIVITY[slot.activity];

export const isConnected = (slot: Slot): boolean => ['talking', 'hold'].includes(slotState(slot));

/** The call that rings or is in progress. */
export const liveCall = (agent: Agent): Slot | undefined =>
  contactSlots(agent).find((slot) => isVoice(slot) && slotState(slot) !== 'wrapUp');

export const inCall = ({ slots }: Agent): boolean => slots.some((it) => isVoice(it) && isConnected(it));
