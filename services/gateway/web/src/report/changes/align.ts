/** Finds what two sequences have in common. */

/** The places of a longest common subsequence, in ascending order. */
export function common<T>(before: T[], after: T[]): [number, number][] {
  // Most edits are local, and the table is quadratic.
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  const [height, width] = [before.length - start, after.length - start + 1];
  const lengths = new Uint16Array((height + 1) * width);
  const at = (row: number, column: number) => lengths[row * width + column] ?? 0;
  const equal = (row: number, column: number) => before[start + row] === after[start + column];
  for (let row = height - 1; row >= 0; row--)
    for (let column = width - 2; column >= 0; column--)
      lengths[row * width + column] = equal(row, column)
        ? at(row + 1, column + 1) + 1
        : Math.max(at(row + 1, column), at(row, column + 1));
  const pairs = Array.from({ length: start }, (_, place): [number, number] => [place, place]);
  for (let [row, column] = [0, 0]; row < height && column < width - 1;) {
    if (equal(row, column)) pairs.push([start + row++, start + column++]);
    else if (at(row + 1, column) >= at(row, column + 1)) row++;
    else column++;
  }
  return pairs;
}

/** For each side, whether each of its elements is outside the common subsequence. */
export function differing<T>(before: T[], after: T[]): [boolean[], boolean[]] {
  const marks: [boolean[], boolean[]] = [before.map(() => true), after.map(() => true)];
  for (const [old, next] of common(before, after)) marks[0][old] = marks[1][next] = false;
  return marks;
}

/** The places of a list entry before and after a change; -1 where it does not exist. */
export interface Match {
  from: number;
  to: number;
  /** Whether its order among the others changed. An entry that an insertion only shifts has not moved. */
  moved: boolean;
}

/** Pairs the entries of two lists, the most alike first; a likeness of 0 never pairs. Removed entries keep their place. */
export function matches<T>(before: T[], after: T[], likeness: (one: T, other: T) => number): Match[] {
  const candidates = before
    .flatMap((one, from) => after.map((other, to) => ({ from, to, score: likeness(one, other) })))
    .filter((it) => it.score > 0)
    .toSorted((one, other) => other.score - one.score);
  const [origins, paired] = [after.map(() => -1), new Set<number>()];
  for (const { from, to } of candidates) {
    if (paired.has(from) || origins[to] !== -1) continue;
    origins[to] = from;
    paired.add(from);
  }
  const [, shifted] = differing([...before.keys()], origins);
  const found = origins.map((from, to) => ({ from, to, moved: from >= 0 && shifted[to] === true }));
  for (const from of before.keys()) {
    if (paired.has(from)) continue;
    const place = found.findLastIndex((it) => it.from >= 0 && it.from < from && !it.moved) + 1;
    found.splice(place, 0, { from, to: -1, moved: false });
  }
  return found;
}
