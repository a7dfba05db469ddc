import type { ReactNode } from 'react';

import type { AdherenceException, Shift } from '../../api/rosters';
import { useExceptionText } from './adherence/exceptionText';
import { wordOf } from './figures';
import { activitiesOf, judgedParts, partsOf, useShiftText } from './shiftParts';

interface Props {
  shifts: Shift[];
  /** The instants at the two edges. */
  from: number;
  to: number;
  /** Up to when and for how long the agent was judged, and what it missed. */
  judged?: { until: number; plannedMs: number; exceptions: AdherenceException[] } | undefined;
}

const WIDTH = 1000;
const PART_WIDTH_MIN = 2;

/** The place of an instant on the time line, or the nearer edge. */
const xOf = (ms: number, from: number, to: number) => Math.min(1, Math.max(0, (ms - from) / (to - from))) * WIDTH;

/** Shifts with their activities on a time line, and below them how they were kept. */
export function ShiftBar({ shifts, from, to, judged }: Props): ReactNode {
  const { times, activity } = useShiftText();
  const { title, line } = useExceptionText();
  // A night shift reaches into another day. That part is cut off, or it would cover the neighbouring columns.
  const place = (begins: number | string, ends: number | string) => {
    const [x, end] = [begins, ends].map((ms) => xOf(Number(ms), from, to)) as [number, number];
    const outside = Number(ends) <= from || to <= Number(begins);
    return { x: Math.min(x, WIDTH - PART_WIDTH_MIN), width: outside ? 0 : Math.max(PART_WIDTH_MIN, end - x) };
  };
  const kept = judged ? judgedParts(shifts, Math.min(judged.until, to), judged.plannedMs) : [];
  const activities = shifts.flatMap(activitiesOf);
  const words = activities.map(activity);
  return (
    <svg
      className="shift-bar"
      viewBox={`0 0 ${WIDTH} 22`}
      preserveAspectRatio="none"
      role="img"
      aria-label={[...shifts.map(times), ...words, ...(judged?.exceptions.map(title) ?? [])].join(', ')}
    >
      {shifts.flatMap(partsOf).map((it) => (
        <rect key={it.fromMs} className="fill-kept-soft" height={13} {...place(it.fromMs, it.toMs)} />
      ))}
      {kept.map((it) => (
        <rect key={it.fromMs} className="fill-kept" y={16} height={3} {...place(it.fromMs, it.toMs)} />
      ))}
      {activities.map((it, nth) => (
        <rect
          key={`${it.fromMs} ${it.kind}`}
          className={wordOf(it.kind, 'PLANNED_KIND')}
          height={13}
          {...place(it.fromMs, it.toMs)}
        >
          <title>{words[nth]}</title>
        </rect>
      ))}
      {judged?.exceptions.map((it) => (
        <rect
          key={it.fromMs}
          className={it.excused ? 'fill-missed-soft' : 'fill-missed'}
          y={14}
          height={7}
          {...place(it.fromMs, it.toMs)}
        >
          <title>{[title(it), ...(it.parts.length > 1 ? it.parts.map(line) : [])].join('\n')}</title>
        </rect>
      ))}
    </svg>
  );
}
