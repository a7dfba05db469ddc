/** Figures as places of a drawing. */

export interface Scale {
  (value: number): number;
  /** Round figures within the scale, about `count` of them. */
  ticks: (count: number) => number[];
}

/** From `least` and `most` to the places `from` and `to`. What lies beyond an end stands at it. */
export function linear([least, most]: [number, number], [from, to]: [number, number]): Scale {
  const place = (value: number) => {
    const share = most > least ? (value - least) / (most - least) : 0;
    return from + Math.min(1, Math.max(0, share)) * (to - from);
  };
  return Object.assign(place, { ticks: (count: number) => ticks(least, most, count) });
}

/** Steps of 1, 2 or 5 times a power of ten. */
function ticks(least: number, most: number, count: number): number[] {
  if (most <= least) return [];
  const rough = (most - least) / count;
  const power = 10 ** Math.floor(Math.log10(rough));
  const digit = [1, 2, 5, 10].find((it) => it * power >= rough / Math.SQRT2) ?? 10;
  // A power below one is exact as a divisor alone: 3 / 10 is 0.3, and 3 * 0.1 is not.
  const place = (index: number) => (power < 1 ? (index * digit) / Math.round(1 / power) : index * digit * power);
  const first = Math.ceil(least / (digit * power) - 1e-9);
  const last = Math.floor(most / (digit * power) + 1e-9);
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => place(first + index));
}

/** More than the mean width of a character in a chart's label, and the least room between two labels. */
const [CHARACTER_PX, LABEL_GAP_PX] = [7.5, 14];

/** The columns whose labels have room, with their indexes. A column is `step` pixels wide. */
export function spaced<Column extends { tick?: string | undefined }>(
  columns: Column[],
  step: number,
): [Column, number][] {
  const room = Math.max(0, ...columns.map((it) => it.tick?.length ?? 0)) * CHARACTER_PX + LABEL_GAP_PX;
  let free = 0;
  return columns.flatMap((column, index): [Column, number][] => {
    if (column.tick === undefined || index * step < free) return [];
    free = index * step + room;
    return [[column, index]];
  });
}
