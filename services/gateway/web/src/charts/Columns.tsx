import { useState, type ReactNode } from 'react';

import { useFormats } from '../i18n/text';
import { linear, spaced } from './scale';
import { useWidth } from './width';

export interface Part {
  /** A colour of the style sheet, as `kept`. */
  tone: string;
  count: number;
}

export interface ColumnOf {
  key: number;
  /** Stands below the column where there is room; absent for none. */
  tick?: string | undefined;
  /** What the column says when it is pointed at. */
  says: string;
  parts: Part[];
  /** A level to compare the parts with, drawn as a line across the column. */
  mark?: number;
}

interface Props {
  /** What the chart shows, in one sentence. */
  label: string;
  columns: ColumnOf[];
  /** Names the unit at the topmost line. */
  unit: (count: number) => string;
  /** Where the present is, in columns from the left, and what stands beside it. */
  now?: { at: number; text: string; note?: string };
}

const HEIGHT = 154;
const TOP = 14;
const BELOW = 24;
const TICK_PX = 52;
/** Room at the right for what the lines stand for. */
const LABEL_PX = 60;
/** Room for the present time with its note. */
const NOTE_PX = 210;
const COLUMN_PX_MAX = 110;
/** Between columns, as a share of one. */
const GAP = 0.18;

/** Stacked columns, the first part at the bottom. */
export function Columns({ label, columns, unit, now }: Props): ReactNode {
  const { number } = useFormats();
  const [box, width] = useWidth();
  const [pointed, setPointed] = useState<number | null>(null);
  const base = HEIGHT - BELOW;
  const most = Math.max(4, ...columns.map((column) => Math.max(total(column.parts), column.mark ?? 0)));
  const y = linear([0, most], [base, TOP]);
  const step = Math.max(0, Math.min((width - LABEL_PX) / Math.max(1, columns.length), COLUMN_PX_MAX));
  // Few columns end before the page does, and so do the lines behind them.
  const right = Math.min(width, columns.length * COLUMN_PX_MAX + LABEL_PX);
  const lines = y.ticks(3).filter((it) => it > 0 && Number.isInteger(it));
  // Beside the end, the line's text would cover what the others stand for.
  const nearEnd = now !== undefined && now.at * step > right - LABEL_PX - (now.note ? NOTE_PX : TICK_PX);
  const says = columns.find((column) => column.key === pointed)?.says;
  return (
    <figure ref={box} className="columns">
      <svg width={width} height={HEIGHT} role="img" aria-label={label} onPointerLeave={() => setPointed(null)}>
        {lines.map((line, index) => (
          <g key={line}>
            <line x2={right} y1={y(line)} y2={y(line)} className="line" />
            <text x={right} y={y(line) - 4} textAnchor="end">
              {index === lines.length - 1 ? unit(line) : number(line)}
            </text>
          </g>
        ))}
        {columns.map((column, index) => (
          <g
            key={column.key}
            transform={`translate(${(index + GAP / 2) * step})`}
            onPointerEnter={() => setPointed(column.key)}
          >
            <rect width={step} height={base} className={column.key === pointed ? 'pointed' : 'clear'} />
            {stack(column.parts).map(({ tone, from, to }) => (
              <rect
                key={tone}
                y={y(to)}
                width={step * (1 - GAP)}
                height={Math.max(1, y(from) - y(to) - (from > 0 ? 1 : 0))}
                className={`fill-${tone}`}
              />
            ))}
            {column.mark ? <path d={`M0 ${y(column.mark)}h${step * (1 - GAP)}`} className="level" /> : null}
          </g>
        ))}
        <line x2={right} y1={base} y2={base} className="line" />
        {now && (
          <g transform={`translate(${now.at * step})`}>
            <line y2={base} className="now-line" />
            <text x={nearEnd ? -6 : 6} y={10} className="strong" textAnchor={nearEnd ? 'end' : 'start'}>
              {now.text} {now.note && <tspan className="note">{now.note}</tspan>}
            </text>
          </g>
        )}
        {spaced(columns, step).map(([column, index]) => (
          <text key={column.key} x={(index + GAP / 2) * step} y={HEIGHT - 5}>
            {column.tick}
          </text>
        ))}
      </svg>
      <figcaption className="small quiet">{says ?? '\u00a0'}</figcaption>
    </figure>
  );
}

const total = (parts: Part[]) => parts.reduce((sum, part) => sum + part.count, 0);

function stack(parts: Part[]) {
  let from = 0;
  return parts
    .filter((part) => part.count > 0)
    .map(({ tone, count }) => {
      const below = from;
      from += count;
      return { tone, from: below, to: from };
    });
}
