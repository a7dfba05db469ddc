import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';

const ACTIVITIES: Record<string, MessageId> = {
  ACTIVITY_RING: 'activity.ring',
  ACTIVITY_TALK: 'activity.talk',
  ACTIVITY_HOLD: 'activity.hold',
  ACTIVITY_CONSULTATION: 'activity.consultation',
  ACTIVITY_WRAP_UP: 'activity.wrapUp',
  ACTIVITY_OUTSIDE: 'activity.external',
  ACTIVITY_OVERFLOW: 'activity.overflow',
  ACTIVITY_AUTOMATED: 'activity.automated',
  ACTIVITY_BOT: 'activity.bot',
  ACTIVITY_INTERPRETER: 'activity.interpreter',
  ACTIVITY_LOST: 'activity.lost',
  ACTIVITY_IDLE: 'activity.idle',
  ACTIVITY_PAUSED: 'activity.paused',
  ACTIVITY_STAND_BY: 'activity.standBy',
};

/** The activities that a price counts, as a list in words: “talk and hold”. */
export function useActivityText(): (activities: string[]) => string {
  const t = useText();
  const { list } = useFormats();
  return (activities) => list(activities.map((it) => (ACTIVITIES[it] ? t(ACTIVITIES[it]) : it)));
}
