import type { ReactNode } from 'react';

import { linear } from './scale';
import { useWidth } from './width';

export interface Bar {
  key: number;
  tick: string;
  /** `null` when there was nothing to measure. */
  level: number | null;
  soFar: number | null;
  /** How much it weighs: the wider, the more. */
  weight: number;
}

interface Props {
  /** What the chart shows, in one sentence. */
  label: string;
  bars: Bar[];
  agreed: number;
  /** The bar of today. */
  now: number;
  expected: { low: number; middle: number; high: number } | null;
  percent: (share: number) => string;
  words: { agreed: string; soFar: string; expected: string; range: string; worst: string };
  /** Called with the key of a bar that is clicked. */
  open: (key: number) => void;
}

const HEIGHT = 252;
const TOP = 30;
const BELOW = 26;
const LABEL_PX = 112;
const TICK_PX = 20;

/** Columns that stand on the agreed level or hang from it, the level up to each day, and where it will probably end. */
export function AgainstAgreed({ label, bars, agreed, now, expected, percent, words, open }: Props): ReactNode {
  const [box, width] = useWidth();
  const right = Math.max(0, width - LABEL_PX);
  const levels = bars.flatMap((bar) => [bar.level, bar.soFar].filter((it) => it !== null));
  const ends = expected ? [expected.low, expected.high] : [];
  const [least, most] = [Math.min(agreed - 0.01, ...levels, ...ends), Math.max(agreed + 0.01, ...levels, ...ends)];
  const y = linear([least, most], [HEIGHT - BELOW - 8, TOP]);
  const step = right / Math.max(1, bars.length);
  const middle = (index: number) => (index + 0.5) * step;
  const heaviest = Math.max(1, ...bars.map((bar) => bar.weight));
  const wide = (bar: Bar) => Math.max(2, step * (0.25 + 0.5 * (bar.weight / heaviest)));
  const path = bars.flatMap((bar, index) => (bar.soFar === null ? [] : [[middle(index), y(bar.soFar)] as const]));
  const [last] = path.slice(-1);
  const worst = bars.reduce<Bar | null>((lowest, bar) => (below(bar, lowest?.level ?? agreed) ? bar : lowest), null);
  const base = y(agreed);
  const every = Math.ceil(TICK_PX / Math.max(1, step));
  const line = `M${path.map((point) => point.join(' ')).join('L')}`;
  // Two labels at the same height would cover each other.
  const expectedAt = expected ? apart(y(expected.middle), base) : 0;
  return (
    <figure ref={box} className="columns">
      <svg width={width} height={HEIGHT} role="img" aria-label={label}>
        {y
          .ticks(4)
          .filter((it) => Math.abs(y(it) - base) > 16)
          .map((it) => (
            <g key={it}>
              <line x2={right} y1={y(it)} y2={y(it)} className="line" />
              {Math.abs(y(it) - expectedAt) > 30 && (
                <text x={right + 8} y={y(it) + 4}>
                  {percent(it)}
                </text>
              )}
            </g>
          ))}
        {bars.map((bar, index) =>
          bar.level === null ? null : (
            <rect
              key={bar.key}
              x={middle(index) - wide(bar) / 2}
              width={wide(bar)}
              y={Math.min(base, y(bar.level))}
              height={Math.max(1, Math.abs(base - y(bar.level)))}
              className={bar.level < agreed ? 'fill-missed' : bar.key === now ? 'today' : 'fill-kept-soft'}
            />
          ),
        )}
        {last && expected && (
          <>
            <path
              d={`M${last.join(' ')}L${right} ${y(expected.high)}V${y(expected.low)}Z`}
              className="fill-kept range"
            />
            <path d={`M${last.join(' ')}L${right} ${y(expected.middle)}`} className="ahead" />
          </>
        )}
        <line x2={right} y1={base} y2={base} className="now-line" />
        {last && (
          <>
            <path d={line} className="under" />
            <path d={line} className="so-far" />
            <circle cx={last[0]} cy={last[1]} r="4.5" className="fill-kept" />
            <text x={last[0]} y={TOP - 14} className="strong" textAnchor={anchor(last[0], right)}>
              {words.soFar}
            </text>
          </>
        )}
        <text x={right + 8} y={base + 4} className="strong">
          {words.agreed}
        </text>
        {expected && (
          <>
            <text x={right + 8} y={expectedAt - 2} className="strong">
              {words.expected}
            </text>
            <text x={right + 8} y={expectedAt + 13}>
              {words.range}
            </text>
          </>
        )}
        {worst && worst.level !== null && (
          <text x={middle(bars.indexOf(worst)) + wide(worst) / 2 + 6} y={y(worst.level)}>
            {words.worst}
          </text>
        )}
        {bars.map((bar, index) =>
          index % every === 0 ? (
            <text
              key={bar.key}
              x={middle(index)}
              y={HEIGHT - 5}
              textAnchor="middle"
              className={bar.key === now ? 'strong' : ''}
            >
              {bar.tick}
            </text>
          ) : null,
        )}
        {bars.map((bar, index) =>
          bar.level === null ? null : (
            <rect
              key={bar.key}
              x={index * step}
              width={step}
              height={HEIGHT}
              className="target"
              onClick={() => open(bar.key)}
            />
          ),
        )}
      </svg>
    </figure>
  );
}

const below = (bar: Bar, level: number) => bar.level !== null && bar.level < level;
const anchor = (x: number, right: number) => (x < 60 ? 'start' : x > right - 60 ? 'end' : 'middle');
const apart = (at: number, base: number) => (Math.abs(at - base) >= 32 ? at : at <= base ? base - 32 : base + 24);
