/** Audited actions in the reader's words. */

import type { MessageId } from '../../../i18n/languages';

export const ACTIONS: Record<string, MessageId> = {
  signed_in: 'audit.signedIn',
  sign_in_refused: 'audit.signInRefused',
  signed_out: 'audit.signedOut',
  password_set: 'audit.passwordSet',
  contact_viewed: 'audit.contactViewed',
  thread_viewed: 'audit.threadViewed',
  call_listened: 'audit.callListened',
  call_taken_over: 'audit.callTakenOver',
  recording_heard: 'audit.recordingHeard',
  voicemail_heard: 'audit.voicemailHeard',
  export_downloaded: 'audit.exportDownloaded',
  invoice_downloaded: 'audit.invoiceDownloaded',
  invoice_issued: 'audit.invoiceIssued',
  invoice_cancelled: 'audit.invoiceCancelled',
  invoice_credited: 'audit.invoiceCredited',
  invoice_payment_marked: 'audit.invoicePaymentMarked',
  dispute_opened: 'audit.disputeOpened',
  dispute_answered: 'audit.disputeAnswered',
  dispute_withdrawn: 'audit.disputeWithdrawn',
  costs_recorded: 'audit.costsRecorded',
  work_released: 'audit.workReleased',
  agent_forced: 'audit.agentForced',
  configuration_applied: 'audit.configurationApplied',
  configuration_withdrawn: 'audit.configurationWithdrawn',
  agent_skills_changed: 'setup.audit.skills',
  audio_uploaded: 'setup.audit.audio',
  traffic_moved: 'audit.trafficMoved',
  person_added: 'audit.personAdded',
  person_changed: 'audit.personChanged',
  person_removed: 'audit.personRemoved',
  person_invited: 'audit.personInvited',
  person_signed_out: 'audit.personSignedOut',
  key_added: 'audit.keyAdded',
  key_rotated: 'audit.keyRotated',
  key_revoked: 'audit.keyRevoked',
  key_used: 'audit.keyUsed',
};

export const ACTORS: Record<string, MessageId> = {
  person: 'audit.person',
  key: 'audit.key',
  command: 'audit.command',
};
