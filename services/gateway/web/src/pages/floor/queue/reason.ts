import type { MessageId } from '../../../i18n/languages';

/** What keeps a contact waiting, by the word that routing has for it. */
const REASONS = {
  offered: 'why.offered',
  asked: 'why.asked',
  leaves: 'why.leaves',
  queue_paused: 'why.queuePaused',
  node_lost: 'why.nodeLost',
  kept_back: 'why.keptBack',
  hard_quota: 'why.hardQuota',
  not_lent: 'why.notLent',
  waits_for_agent: 'why.waitsForAgent',
  not_certified: 'certifications.lacking',
  unread_news: 'agentNews.holding',
  nobody_can: 'why.nobodyCan',
  nobody_signed_in: 'why.nobodySignedIn',
  nobody_ready: 'why.nobodyReady',
  all_busy: 'why.allBusy',
  no_device: 'why.noDevice',
  missed: 'why.missed',
} as const satisfies Record<string, MessageId>;

export const reasonId = (reason: string): MessageId => REASONS[reason as keyof typeof REASONS] ?? 'why.other';
