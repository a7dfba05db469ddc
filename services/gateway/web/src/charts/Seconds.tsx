import type { ReactNode } from 'react';

import { duration } from '../format/duration';
import { useText } from '../i18n/text';
import type { Kind, Phase, Span } from '../report/contacts/seconds';
import { useWidth } from './width';

type Tone = 'charged' | 'added' | Kind;
const TONES: Tone[] = ['charged', 'added', 'talking', 'interpreter', 'hold', 'waiting', 'bot', 'greeting', 'after'];

const LABEL_PX = 38;
const ROW_PX = 22;
const CELL_PX = 16;
const ACROSS = 60;
/** Beyond this a cell is ten seconds. */
const ROWS_MAX = 20;

interface Props {
  phases: Phase[];
  /** The seconds that a price counts, in order; none where they are not known. */
  counted: Span[];
  /** What rounding added to that. */
  addedMs: number;
}

/** One cell a second and one row a minute; the seconds that a price counts are filled. */
export function Seconds({ phases, counted, addedMs }: Props): ReactNode {
  const t = useText();
  const [box, width] = useWidth();
  const [first, last] = [phases[0], phases.at(-1)];
  if (!first || !last) return null;
  const end = Math.max(last.to, (counted.at(-1)?.to ?? 0) + Math.max(0, addedMs));
  const unit = (end - first.from) / 1000 / ACROSS > ROWS_MAX ? 10_000 : 1000;
  const count = Math.ceil((end - first.from) / unit);
  const cell = Math.max(1, (width - LABEL_PX) / ACROSS);
  const paths = new Map<Tone, string>();
  for (let index = 0; index < count; index++) {
    const tone = toneAt(first.from + (index + 0.5) * unit, { phases, counted, addedMs });
    if (!tone) continue;
    const [x, y] = [LABEL_PX + (index % ACROSS) * cell, Math.floor(index / ACROSS) * ROW_PX];
    const right = (cell * 0.83).toFixed(2);
    paths.set(tone, `${paths.get(tone) ?? ''}M${x.toFixed(2)} ${y}h${right}v${CELL_PX}h-${right}z`);
  }
  const rows = Math.ceil(count / ACROSS);
  const shown = TONES.filter((tone) => paths.has(tone));
  return (
    <figure ref={box} className="seconds">
      <svg
        width={width}
        height={rows * ROW_PX}
        role="img"
        aria-label={t(unit === 1000 ? 'seconds.chart' : 'seconds.tens')}
      >
        <defs>
          <Hatch id="hatch-added" tone="kept" />
          <Hatch id="hatch-hold" tone="missed-soft" />
        </defs>
        {Array.from({ length: rows }, (_, row) => (
          <text key={row} y={row * ROW_PX + 12.5}>
            {duration(row * ACROSS * unit)}
          </text>
        ))}
        {shown.map((tone) => (
          <path key={tone} d={paths.get(tone)} className={`second-${tone}`} />
        ))}
      </svg>
      <figcaption className="key small">
        {shown.map((tone) => (
          <span key={tone}>
            <svg width="10" height="10" aria-hidden="true">
              <rect width="10" height="10" className={`second-${tone}`} />
            </svg>
            {counted.length > 0 && tone !== 'charged' && tone !== 'added'
              ? t('seconds.uncounted', { what: t(`seconds.${tone}`) })
              : t(`seconds.${tone}`)}
          </span>
        ))}
      </figcaption>
    </figure>
  );
}

function Hatch({ id, tone }: { id: string; tone: string }): ReactNode {
  return (
    <pattern id={id} width="3" height="3" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
      <rect width="3" height="3" className="fill-ground" />
      <rect width="1.2" height="3" className={`fill-${tone}`} />
    </pattern>
  );
}

function toneAt(at: number, { phases, counted, addedMs }: Props): Tone | null {
  const holds = (span: Span) => at >= span.from && at < span.to;
  const end = counted.at(-1)?.to;
  if (counted.some(holds)) return 'charged';
  if (end && holds({ from: end, to: end + addedMs })) return 'added';
  return phases.find(holds)?.kind ?? null;
}
