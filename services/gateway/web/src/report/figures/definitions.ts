/** What each metric counts, by the names that the interface has for its variants. */

import type { MessageId } from '../../i18n/languages';

const SERVICE_LEVEL: Record<string, MessageId> = {
  asterisk_perf: 'def.ofAnswered',
  genesys_no_abandons: 'def.ofAnswered',
  asterisk_perf2: 'def.abandonedInTime',
  cisco_ignored: 'def.ciscoIgnored',
  cisco_negative: 'def.ciscoNegative',
  cisco_positive: 'def.ciscoPositive',
  genesys: 'def.ofDecided',
  genesys_no_short: 'def.withoutShort',
  genesys_flow_outs: 'def.withLeft',
  amazon_connect: 'def.amazon',
  of_entered: 'def.ofEntered',
  own: 'def.within',
};

const OF_QUALITY: Record<string, MessageId> = {
  quality_score: 'scoring.defineScore',
  customer_accuracy: 'scoring.defineAccuracy',
  business_accuracy: 'scoring.defineAccuracy',
  compliance_accuracy: 'scoring.defineAccuracy',
  csat: 'scoring.defineCsat',
  nps: 'scoring.defineNps',
  first_contact_resolution: 'scoring.defineResolution',
};

/** Whether the page Quality has the contacts behind a metric, and not the list of calls. */
export const ofQuality = (metric: string): boolean => metric in OF_QUALITY;

const OTHERS: Record<string, MessageId> = {
  ...OF_QUALITY,
  intervals_kept: 'def.intervals',
  'abandonment.of_entered': 'def.abandonedOfEntered',
  'abandonment.of_answered_and_abandoned': 'def.abandonedOfDecided',
  'abandonment.without_short': 'def.abandonedLong',
  abandonment: 'def.abandoned',
  average_speed_of_answer: 'def.speed',
  average_wait: 'def.wait',
  average_time_to_abandon: 'def.toAbandon',
  patience: 'def.patience',
  average_handling_time: 'def.handling',
  average_talk_time: 'def.talk',
  'average_hold_time.of_held': 'def.holdOfHeld',
  'average_hold_time.of_handled': 'def.hold',
  average_wrap_up_time: 'def.wrapUp',
  transfer_rate: 'def.transferRate',
  longest_wait: 'def.longest',
  first_response_in_time: 'def.firstInTime',
  next_response_in_time: 'def.nextInTime',
  resolution_in_time: 'def.resolvedInTime',
  average_first_response_time: 'def.firstResponse',
  average_next_response_time: 'def.nextResponse',
  average_resolution_time: 'def.resolution',
  digital_share: 'def.digitalShare',
};

/** A message that may use `time`, the threshold. */
export function definitionId(metric: string, variant: string): MessageId {
  if (metric === 'service_level') return SERVICE_LEVEL[variant] ?? 'def.own';
  return OTHERS[`${metric}.${variant}`] ?? OTHERS[metric] ?? 'def.own';
}
