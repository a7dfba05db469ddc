/** The due time and the snooze of a case, as they stand at one instant. */

import { getDayOfWeek, Time, toCalendarDateTime } from '@internationalized/date';

import type { Case } from '../../api/desk/threads';
import { dayOf } from '../../format/time';

export const HOUR_MS = 3_600_000;
const MORNING = new Time(9);

export interface Timing {
  /** Zero without a due time. A solved or closed case has none. */
  dueAt: number;
  /** Only an open case is overdue: a waiting one is the customer's turn. */
  overdue: boolean;
  /** Zero unless the case is snoozed now. */
  snoozedUntil: number;
  snoozeEnded: boolean;
}

export const isUnsolved = (of: Case | undefined): of is Case =>
  of?.status === 'CASE_STATUS_OPEN' || of?.status === 'CASE_STATUS_WAITING';

/** The case that a change applies to. After a closed one, a change opens a new case. */
export const unlessClosed = (of: Case | undefined): Case | undefined =>
  of?.status === 'CASE_STATUS_CLOSED' ? undefined : of;

export function timingOf(of: Case | undefined, now: number): Timing {
  const [dueAt, snoozedUntil] = isUnsolved(of) ? [Number(of.dueAtMs), Number(of.snoozedUntilMs)] : [0, 0];
  return {
    dueAt,
    overdue: of?.status === 'CASE_STATUS_OPEN' && dueAt > 0 && dueAt <= now,
    snoozedUntil: snoozedUntil > now ? snoozedUntil : 0,
    snoozeEnded: snoozedUntil > 0 && snoozedUntil <= now,
  };
}

/** A delay in its largest whole unit, and at least a minute. */
export function lateness(ms: number): { count: number; unit: 'minute' | 'hour' | 'day' } {
  if (ms >= 24 * HOUR_MS) return { count: Math.floor(ms / (24 * HOUR_MS)), unit: 'day' };
  if (ms >= HOUR_MS) return { count: Math.floor(ms / HOUR_MS), unit: 'hour' };
  return { count: Math.max(1, Math.floor(ms / 60_000)), unit: 'minute' };
}

/** The usual times for a snooze or a due time, by the calendar of `zone`. */
export function presetTimes(now: number, zone: string): Record<'hour' | 'tomorrow' | 'monday', number> {
  const today = dayOf(now, zone);
  const morningIn = (days: number) => toCalendarDateTime(today.add({ days }), MORNING).toDate(zone).getTime();
  return { hour: now + HOUR_MS, tomorrow: morningIn(1), monday: morningIn(7 - getDayOfWeek(today, 'en', 'mon')) };
}
