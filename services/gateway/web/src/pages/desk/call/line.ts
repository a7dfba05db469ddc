import { callControl, useCall, type Call } from '../../../api/desk/call';
import { draftOwner, drafts, type Slot } from '../../../api/desk/desk';
import type { Agent } from '../../../api/operator';
import { useSeatedAgents } from '../../../app/agent/seat';
import { useSession } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { usePhone } from '../../../phone';
import { INTERNAL_CALL, isOpenLine, liveCall, slotState } from '../../staff/activity';
import { useSlotStatus } from '../../staff/AgentState';
import { callStatus } from './callStatus';

/** A command that ends the agent's part waits at most this long for the result and the note to be saved. */
const SAVE_MS_MAX = 1500;

/** An agent's present call, from agent-state, the media node and the browser phone. */
export interface Line {
  agentId: string;
  /** Absent for a call between colleagues. */
  slot: Slot | undefined;
  /** Absent until the media node has answered. */
  call: Call | undefined;
  /** Why `call` may be outdated. */
  error: unknown;
  ringing: boolean;
  control: ReturnType<typeof callControl>;
  /** The phone of this tab, if the call is on it. */
  browserPhone: ReturnType<typeof usePhone> | undefined;
  /** The agent's browser phone has failed, or is paused after sleep. */
  phoneStopped: boolean;
}

export function useLine(agent: Agent | undefined): Line | undefined {
  const agentId = agent?.agentId ?? '';
  const phone = usePhone();
  const own = useSeatedAgents(useSession())[0] === agentId;
  const browserPhone = own && phone.call ? phone : undefined;
  const phoneStopped = own && (phone.status === 'failed' || phone.status === 'asleep');
  const slot = agent && liveCall(agent);
  const onPhone = browserPhone?.call && !isOpenLine(browserPhone.call);
  const view = useCall(agentId, Boolean(slot ?? onPhone) || agent?.reason === INTERNAL_CALL);
  const call = (slot ? view.call?.contactId === slot.contactId : view.call?.internal) ? view.call : undefined;
  const contactId = (slot ?? call)?.contactId;
  if (!contactId) return undefined;
  const ringing = call ? call.phase === 'CALL_PHASE_RINGING' : slot !== undefined && slotState(slot) === 'ringing';
  return {
    agentId,
    slot,
    call,
    error: view.error,
    ringing,
    control: callControl(agentId, contactId),
    browserPhone,
    phoneStopped,
  };
}

/** One function for each open script. It resolves when the typed answers are saved. */
export const scriptSavers = new Set<() => Promise<unknown>>();

/** Saves result, note and script answers before the agent leaves the call. The caller does not wait for what is late. */
export async function saveDraft({ agentId, slot }: Line, how: 'sync' | 'publishNote' = 'sync'): Promise<void> {
  if (!slot) return;
  const saved = Promise.allSettled([
    drafts[how](draftOwner(agentId, slot)),
    ...[...scriptSavers].map((save) => save()),
  ]);
  await Promise.race([saved, new Promise((resolve) => setTimeout(resolve, SAVE_MS_MAX))]);
}

/** Returns where a call stands, as “Caller on hold”. */
export function useLineStatus(): (line: Line) => string {
  const t = useText();
  const status = useSlotStatus();
  return (line) => {
    const { call, slot, ringing } = line;
    const id = callStatus(line);
    if (id) return t(id);
    if (slot && (ringing || !call)) return status(slot);
    return t('desk.status', { state: ringing ? 'ringing' : 'talking', channel: '' });
  };
}
