/**
 * The differences between two JSON objects, as rows in the reader's words. The values decide what differs, and a table only how
 * it reads: a key that the table lacks is compared too, because a client agrees to what is shown.
 */

import { matches } from './align';
import { isFields, partsOf, same, textOf, type Fields, type Json } from './json';
import type { Key, Place, Shape, Wording } from './shape';

export type Status = 'same' | 'changed' | 'added' | 'removed';

/** A value or a list entry: `raw` identifies it, and `text` is what the reader sees. */
export interface Entry {
  raw: string;
  text: string;
}

export interface ValueRow {
  label: string;
  status: Status;
  text?: Key['text'];
  before: Entry[];
  after: Entry[];
}

export interface PartRow {
  label: string;
  status: Status;
  title: string;
  moved?: { from: number; to: number };
  unfolded?: boolean;
  rows: Row[];
}

export type Row = ValueRow | PartRow | { status: 'changed'; note: string };

const IDENTITIES = ['id', 'key', 'code', 'name'];

export const isUnchanged = (row: Row): boolean => row.status === 'same' && !('rows' in row && row.moved);

const statusOf = (before: Place, after: Place, changed: boolean): Status =>
  before.length === 0 ? 'added' : after.length === 0 ? 'removed' : changed ? 'changed' : 'same';

const isParts = (value: Json) => Array.isArray(value) && value.every(isFields);

export function compare(words: Wording, shape: Shape, before: Place, after: Place): Row[] {
  return Object.keys({ ...shape.keys, ...before[0], ...after[0] }).flatMap((name): Row[] => {
    const known = Object.hasOwn(shape.keys, name) ? shape.keys[name] : undefined;
    const values = [before, after].map((place) => (known ? valueOf(known, name, place) : place[0]?.[name]));
    const [[old, next], present] = [values, values.flatMap((it) => (it === undefined || it === null ? [] : [it]))];
    const key = known ?? unknownKey(words, name, present);
    if (present.length > 0 && present.every(isFields))
      return [partRow(words, key, key.label, inside(old, before), inside(next, after))];
    if (present.every(isParts) && present.flat().length > 0)
      return listRows(words, key, [partsOf(old), before], [partsOf(next), after]);

    const [one, other] = [entriesOf(words, key, old, before), entriesOf(words, key, next, after)];
    // What an absent key means can depend on the keys beside it.
    const changed = !same(old, next) || (present.length === 0 && one[0]?.text !== other[0]?.text);
    const status = statusOf(before, after, changed);
    if (status === 'changed' && key.replaced) return [{ status, note: key.replaced }];
    const empty = one.length + other.length === 0 && (known || present.length === 0);
    const unsaid = empty || (known && present[0] === false) || name === shape.title || key.technical || key.replaced;
    if (status !== 'changed' && unsaid) return [];
    return [{ label: key.label, status, text: key.text, before: one, after: other }];
  });
}

const inside = (value: Json | undefined, place: Place): Place => (isFields(value) ? [value, ...place] : []);

function valueOf({ fallback }: Key, name: string, place: Place): Json | undefined {
  if (place.length === 0) return undefined;
  const value = place[0]?.[name] ?? '';
  if (value === '' || same(value, [])) return typeof fallback === 'function' ? fallback(place) : fallback;
  return value;
}

function unknownKey({ t, label, withNames }: Wording, key: string, values: Json[]): Key {
  const entries = values.flatMap(partsOf);
  const identity = IDENTITIES.find((it) => entries.every((entry) => textOf(entry[it])));
  return {
    label: label(key),
    show: withNames,
    text: values.every((it) => typeof it === 'string') ? 'plain' : undefined,
    part: { keys: {}, identity, unfolded: true },
    replaced: key === 'id' ? t('changes.replaced') : undefined,
  };
}

function entriesOf(words: Wording, key: Key, value: Json | undefined, place: Place): Entry[] {
  if (place.length === 0) return [];
  if (value === undefined || value === null) {
    const text = typeof key.none === 'function' ? key.none(place) : key.none;
    return text ? [{ raw: `none ${text}`, text }] : [];
  }
  const shown = (it: Json | undefined): string => {
    if (typeof it === 'boolean') return words.t(it ? 'script.yes' : 'script.no');
    if (Array.isArray(it)) return `(${it.map(shown).join(', ')})`;
    if (isFields(it)) return shown(Object.entries(it).map(([name, inner]) => `${words.label(name)}: ${shown(inner)}`));
    return key.show ? key.show(textOf(it), place) : textOf(it);
  };
  const list = Array.isArray(value) ? value : [value];
  if (key.showAll) return key.showAll(list.map(shown)).map((text) => ({ raw: text, text }));
  return list.map((it) => ({ raw: JSON.stringify(it), text: shown(it) }));
}

function partRow(words: Wording, { part = { keys: {} } }: Key, label: string, before: Place, after: Place): PartRow {
  const rows = compare(words, part, before, after);
  const [place, key] = [after.length > 0 ? after : before, part.keys[part.title ?? '']];
  const titles = key && part.title ? entriesOf(words, key, valueOf(key, part.title, place), place) : [];
  const status = statusOf(before, after, !rows.every(isUnchanged));
  return { label, status, title: titles.map((it) => it.text).join(', '), unfolded: part.unfolded, rows };
}

function listRows(words: Wording, key: Key, [old, before]: [Fields[], Place], [next, after]: [Fields[], Place]): Row[] {
  const shape = key.part ?? { keys: {} };
  if (key.sole && old.length === 1 && next.length === 1)
    return compare(words, shape, inside(old[0], before), inside(next[0], after));
  return matches(old, next, (one, other) => likeness(shape, one, other)).map(({ from, to, moved }) => {
    const label = `${key.label} ${(to < 0 ? from : to) + 1}`;
    const row = partRow(words, key, label, inside(old[from], before), inside(next[to], after));
    if (moved) row.moved = { from: from + 1, to: to + 1 };
    return row;
  });
}

/** Equal entries pair first, then those of one identity, then those of one title. */
function likeness({ identity, title }: Shape, one: Fields, other: Fields): number {
  const shared = (name?: string) => name !== undefined && one[name] !== undefined && same(one[name], other[name]);
  if (same(one, other)) return 4000;
  if (shared(identity)) return 3000;
  if (identity) return shared(title) ? 2000 : 0;
  return (shared(title) ? 2000 : 1) + Object.keys(one).filter(shared).length;
}
