import { expect, test } from 'vitest';

import { firstPage, nextPage, remaining, type ReadPage } from './mergedContacts';

const list = (name: string, length: number, stepMs: number) =>
  Array.from({ length }, (_, n) => ({ id: name + n, arrivedAtMs: String(9000 - n * stepMs) }));
type Row = ReturnType<typeof list>[number];
const LISTS: Record<string, Row[]> = { a: list('a', 950, 1), b: list('b', 130, 7), c: list('c', 120, 0), d: [] };
/** As the gateway drops the rows of other teams. */
const shown = (it: Row) => !/^a[1-8]\d\d/.test(it.id);
const down = () => Promise.reject(new Error('down'));

const read: ReadPage<Row> = async (company, size, token) => {
  const [all, end] = [LISTS[company] ?? (await down()), Number(token) + size];
  const contacts = all.slice(Number(token), end).filter(shown);
  return { contacts, nextPageToken: end < all.length ? String(end) : '', totalCount: String(all.length) };
};

test('each contact comes once and in order, despite ties, empty pages and failed attempts', async () => {
  let page = await firstPage([...Object.keys(LISTS), 'gone'], read);
  expect(page.failed?.map((it) => it.company)).toEqual(['gone']);
  const rows = [...page.contacts];
  while (remaining(page)) {
    await nextPage(page.cursors, down).catch(() => {});
    page = await nextPage(page.cursors, read);
    rows.push(...page.contacts);
  }
  const all = Object.values(LISTS).flat().filter(shown);
  expect(rows).toEqual(all.toSorted((one, other) => Number(other.arrivedAtMs) - Number(one.arrivedAtMs)));
});

test('without any answer the list fails, and is not empty', () =>
  expect(firstPage(['gone'], read)).rejects.toThrow('down'));
