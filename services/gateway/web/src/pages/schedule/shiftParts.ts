/** The parts of a shift: a split shift is one shift with a gap. */

import type { Activity, Shift } from '../../api/rosters';
import { useText } from '../../i18n/text';
import { useRosterFormats, wordOf } from './figures';

export type Span = Pick<Shift, 'fromMs' | 'toMs'>;

/** What remains of a shift without its activities of these kinds, which may overlap. */
function without(shift: Shift, kinds: Activity['kind'][]): Span[] {
  const parts: Span[] = [];
  let { fromMs } = shift;
  for (const it of shift.activities.filter(({ kind }) => kinds.includes(kind))) {
    parts.push({ fromMs, toMs: it.fromMs });
    if (Number(it.toMs) > Number(fromMs)) fromMs = it.toMs;
  }
  return [...parts, { fromMs, toMs: shift.toMs }].filter((it) => Number(it.fromMs) < Number(it.toMs));
}

export const partsOf = (shift: Shift): Span[] => without(shift, ['PLANNED_KIND_GAP']);

/** The gap shows in a shift's times, so lists of activities leave it out. */
export const activitiesOf = (shift: Shift): Activity[] =>
  shift.activities.filter((it) => it.kind !== 'PLANNED_KIND_GAP');

/** The last `plannedMs` on duty before `until`. Time before a shift was published is not judged. */
export function judgedParts(shifts: Shift[], until: number, plannedMs: number): Span[] {
  const judged: Span[] = [];
  let leftMs = plannedMs;
  for (const part of shifts.flatMap((it) => without(it, ['PLANNED_KIND_GAP', 'PLANNED_KIND_LEAVE'])).toReversed()) {
    const end = Math.min(until, Number(part.toMs));
    const lengthMs = Math.min(leftMs, end - Number(part.fromMs));
    if (lengthMs <= 0) continue;
    judged.unshift({ fromMs: String(end - lengthMs), toMs: String(end) });
    leftMs -= lengthMs;
  }
  return judged;
}

export function useShiftText() {
  const t = useText();
  const { span } = useRosterFormats();
  return {
    /** `08:00–12:00, 16:00–20:00` for a split shift. */
    times: (shift: Shift) => partsOf(shift).map(span).join(', '),
    activity: (it: Activity) => `${t('roster.mark', { mark: wordOf(it.kind, 'PLANNED_KIND') })} ${span(it)}`,
  };
}
