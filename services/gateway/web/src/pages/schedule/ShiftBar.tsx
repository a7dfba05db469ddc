import type { ReactNode } from 'react';

import type { AdherenceException, Shift } from '../../api/rosters';
import { useText } from '../../i18n/text';
import { useExceptionText } from './adherence/exceptionText';
import { useRosterFormats, wordOf } from './figures';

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

/** Shifts with their breaks on a time line, and below them how they were kept. */
export function ShiftBar({ shifts, from, to, judged }: Props): ReactNode {
  const t = useText();
  const { span } = useRosterFormats();
  const { title, line } = useExceptionText();
  // A night shift reaches into another day. That part is cut off, or it would cover the neighbouring columns.
  const place = (begins: number | string, ends: number | string) => {
    const [x, end] = [begins, ends].map((ms) => xOf(Number(ms), from, to)) as [number, number];
    const outside = Number(ends) <= from || to <= Number(begins);
    return { x: Math.min(x, WIDTH - PART_WIDTH_MIN), width: outside ? 0 : Math.max(PART_WIDTH_MIN, end - x) };
  };
  // Time before the shift was published is not judged.
  const kept = (it: Shift, { until, plannedMs }: { until: number; plannedMs: number }) => {
    const end = Math.min(until, to, Number(it.toMs));
    return place(Math.max(Number(it.fromMs), end - plannedMs), end);
  };
  const activities = shifts.flatMap((it) => it.activities);
  const words = activities.map((it) => t('roster.activity', { kind: wordOf(it.kind, 'PLANNED_KIND'), span: span(it) }));
  return (
    <svg
      className="shift-bar"
      viewBox={`0 0 ${WIDTH} 22`}
      preserveAspectRatio="none"
      role="img"
      aria-label={[...shifts.map(span), ...words, ...(judged?.exceptions.map(title) ?? [])].join(', ')}
    >
      {shifts.map((it) => (
        <g key={it.fromMs}>
          <rect className="fill-kept-soft" height={13} {...place(it.fromMs, it.toMs)} />
          {judged && judged.until > Number(it.fromMs) && (
            <rect className="fill-kept" y={16} height={3} {...kept(it, judged)} />
          )}
        </g>
      ))}
      {activities.map((it, nth) => (
        <rect key={it.fromMs} className={wordOf(it.kind, 'PLANNED_KIND')} height={13} {...place(it.fromMs, it.toMs)}>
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
