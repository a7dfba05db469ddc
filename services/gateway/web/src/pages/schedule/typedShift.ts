/** A shift as a planner types it: clock times on a day. */

import { fromAbsolute, parseTime, toCalendarDateTime, type CalendarDate } from '@internationalized/date';

import type { Activity, Shift } from '../../api/rosters';

const TIME = String.raw`(?:[01]?\d|2[0-3]):[0-5]\d`;
/** `12:00-12:30 15:00-15:15`, for an input's `pattern`. */
export const SPANS = String.raw`\s*(?:${TIME}\s*[\-–]\s*${TIME}[\s,;]*)*`;

/** What a planner types as spans. The server adds leave by itself. */
export const TYPED_ACTIVITIES = [
  { kind: 'PLANNED_KIND_BREAK', label: 'roster.breaks', example: '12:00-12:30' },
  { kind: 'PLANNED_KIND_GAP', label: 'roster.gaps', example: '12:00-16:00' },
  { kind: 'PLANNED_KIND_TRAINING', label: 'roster.training', example: '15:00-16:00' },
  { kind: 'PLANNED_KIND_MEETING', label: 'roster.meetings', example: '10:00-10:30' },
  { kind: 'PLANNED_KIND_COACHING', label: 'roster.coaching', example: '14:00-14:30' },
] as const;

const two = (number: number) => String(number).padStart(2, '0');

export function clockText(ms: string, zone: string): string {
  const { hour, minute } = fromAbsolute(Number(ms), zone);
  return `${two(hour)}:${two(minute)}`;
}

export const spansText = (shift: Shift | undefined, kind: Activity['kind'], zone: string): string =>
  (shift?.activities ?? [])
    .filter((it) => it.kind === kind)
    .map((it) => `${clockText(it.fromMs, zone)}-${clockText(it.toMs, zone)}`)
    .join(' ');

/** A time before the start is on the next day. */
export function readShift(agentId: string, day: CalendarDate, zone: string, fields: FormData): Shift {
  const start = parseTime(String(fields.get('start')));
  const at = (text: string) => {
    const time = parseTime(text.padStart(5, '0'));
    return String(
      toCalendarDateTime(day.add({ days: Number(time.compare(start) < 0) }), time)
        .toDate(zone)
        .getTime(),
    );
  };
  const activities = (kind: Activity['kind']): Activity[] =>
    [...String(fields.get(kind)).matchAll(/([\d:]+)\s*[-–]\s*([\d:]+)/g)].map(([, from = '', to = '']) => ({
      fromMs: at(from),
      toMs: at(to),
      kind,
    }));
  return {
    agentId,
    fromMs: at(String(fields.get('start'))),
    toMs: at(String(fields.get('end'))),
    activities: TYPED_ACTIVITIES.flatMap((it) => activities(it.kind)),
    pinned: fields.has('pinned'),
  };
}
