/** The dialler counts, recycles and undoes a list in parts of up to 10,000 rows. */

import type { RecyclingCounts } from '../../../api/campaigns/steering';

/** Requests one part after the other. Each comes with the number of rows that are covered so far. */
export async function* partsOf<Part extends { rowCount: string; nextPageToken: string }>(
  request: (pageToken: string) => Promise<Part>,
): AsyncGenerator<[Part, number]> {
  let [pageToken, rowCount] = ['', 0];
  do {
    const part = await request(pageToken);
    rowCount += Number(part.rowCount);
    pageToken = part.nextPageToken;
    yield [part, rowCount];
  } while (pageToken);
}

/** The counts of a whole list. Each kind has pairs of a word and its leads, the most frequent first. */
export function sumCounts(parts: RecyclingCounts[]) {
  const results = parts.flatMap((it) => it.results);
  const reasons = (kind: 'barred' | 'skipped') =>
    sumBy(
      'reason',
      parts.flatMap((it) => it[kind]),
    );
  return {
    openCount: parts.reduce((sum, it) => sum + Number(it.openCount), 0),
    recycledCount: parts.reduce((sum, it) => sum + Number(it.recycledCount), 0),
    outcomes: sumBy('outcome', results),
    wrapUpCodes: sumBy('wrapUpCode', results),
    barred: reasons('barred'),
    skipped: reasons('skipped'),
  };
}
export type ListCounts = ReturnType<typeof sumCounts>;

function sumBy<Key extends string>(key: Key, counts: Record<NoInfer<Key> | 'leadCount', string>[]): [string, number][] {
  const sums = new Map<string, number>();
  for (const it of counts) if (it[key]) sums.set(it[key], (sums.get(it[key]) ?? 0) + Number(it.leadCount));
  return [...sums].toSorted((one, other) => other[1] - one[1]);
}
