import type { MessageId } from '../../../i18n/languages';
import type { Line } from './line';

/** What an agent has to know of a call beyond “ringing” and “in progress”, the most urgent first. */
export function callStatus({ call, browserPhone, phoneStopped }: Line): MessageId | undefined {
  if (call?.phase === 'CALL_PHASE_RECONNECTING') return 'control.reconnecting';
  // The node holds the caller for a browser that is away.
  if (browserPhone?.reconnecting) return call?.heldByPhone ? 'control.reconnecting' : 'desk.reconnecting';
  if (phoneStopped && call?.heldByPhone) return 'control.phoneStopped';
  if (call?.phase === 'CALL_PHASE_DIALING') return 'control.dialling';
  if (call?.consultation && call.role === 'CALL_ROLE_AGENT') {
    return call.consultation.phase === 'CONSULTATION_PHASE_CONFERENCE'
      ? 'transfer.conference'
      : 'transfer.consultation';
  }
  if (call?.held && !call.consultation) return 'control.held';
  return call?.heldByCaller ? 'control.heldByCaller' : undefined;
}
