/** The change set: edits of single definitions, and the definitions as they would be after them. */

import { wordsOf } from '../../../format/ids';
import type { Definition, WireEdit } from '../../../api/admin/configuration';
import { same, textOf, type Fields } from '../../../report/changes/json';

export { isFields, partOf, partsOf, same, textOf, textsOf, type Fields, type Json } from '../../../report/changes/json';

export type Kind =
  | 'operator'
  | 'company'
  | 'skill'
  | 'team'
  | 'calendar'
  | 'prompt'
  | 'queue'
  | 'flow'
  | 'number'
  | 'agent'
  | 'contract'
  | 'script'
  | 'inbox'
  | 'canned_reply'
  | 'blocklist_entry'
  | 'person'
  | 'api_key';

export interface Subject {
  kind: Kind;
  key: string;
}

export interface Edit extends Subject {
  companyId: string;
  change: 'added' | 'edited' | 'removed';
  /** The keys to set; null resets one. */
  fields: Fields;
  /** Their values when the edit began. The server reports a conflict if one has changed since. */
  previous: Fields;
}

/** A definition with its pending edit. */
export interface Item extends Subject {
  companyId: string;
  value: Fields;
  /** The definition in force; of a new version of a contract, the version before. */
  saved?: Fields;
  change?: Edit['change'];
}

export type Edits = ReadonlyMap<string, Edit>;

export const idOf = ({ kind, key }: { kind: string; key: string }): string => `${kind} ${key}`;

const withoutNulls = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null && value !== undefined));

export function savedItems(definitions: Definition[]): Map<string, Item> {
  const items = new Map<string, Item>();
  for (const { kind, key, companyId, json } of definitions) {
    const value = JSON.parse(json) as Fields;
    items.set(idOf({ kind, key }), { kind: kind as Kind, key, companyId, value, saved: value });
  }
  return items;
}

/** A definition with an edit laid over it; undefined when the edit is about one that is gone. */
export function edited(saved: Item | undefined, edit: Edit): Item | undefined {
  const { kind, key, change } = edit;
  if (change === 'added') return { kind, key, companyId: edit.companyId, value: withoutNulls(edit.fields), change };
  return saved && { ...saved, value: withoutNulls({ ...saved.value, ...edit.fields }), change };
}

/** Sets keys of a definition. An edit that leads back to the saved values disappears. */
export function set(edits: Map<string, Edit>, saved: Item | undefined, subject: Subject, patch: Fields): void {
  const id = idOf(subject);
  const old = edits.get(id);
  if (old?.change === 'added') return void edits.set(id, { ...old, fields: withoutNulls({ ...old.fields, ...patch }) });
  if (!saved) return;
  const [fields, previous] = [{ ...old?.fields }, { ...old?.previous }];
  for (const [key, value] of Object.entries(patch)) {
    if (same(value, saved.value[key])) {
      delete fields[key];
      delete previous[key];
    } else {
      fields[key] = value ?? null;
      if (!(key in previous)) previous[key] = saved.value[key] ?? null;
    }
  }
  const { kind, key } = subject;
  if (Object.keys(fields).length === 0 && !old?.companyId) edits.delete(id);
  else edits.set(id, { kind, key, companyId: old?.companyId ?? '', change: 'edited', fields, previous });
}

export function add(edits: Map<string, Edit>, { kind, key }: Subject, fields: Fields, companyId = ''): void {
  edits.set(idOf({ kind, key }), { kind, key, companyId, change: 'added', fields: withoutNulls(fields), previous: {} });
}

export function remove(edits: Map<string, Edit>, { kind, key }: Subject): void {
  const id = idOf({ kind, key });
  if (edits.get(id)?.change === 'added') edits.delete(id);
  else edits.set(id, { kind, key, companyId: '', change: 'removed', fields: {}, previous: {} });
}

const CHANGES = { added: 'CHANGE_KIND_ADDED', edited: 'CHANGE_KIND_CHANGED', removed: 'CHANGE_KIND_RETIRED' } as const;

export const changeOf = (kind: WireEdit['change']): Edit['change'] =>
  kind === CHANGES.added ? 'added' : kind === CHANGES.removed ? 'removed' : 'edited';

export const wire = (edits: Edits): WireEdit[] =>
  [...edits.values()].map(({ kind, key, companyId, change, fields, previous }) => ({
    kind,
    key,
    companyId,
    change: CHANGES[change],
    json: JSON.stringify(fields),
    previousJson: JSON.stringify(previous),
  }));

/** Adds edits that the server has made, as of an import or a restored revision. */
export function merge(edits: Map<string, Edit>, saved: ReadonlyMap<string, Item>, more: WireEdit[]): void {
  for (const it of more) {
    const [subject, fields] = [{ kind: it.kind as Kind, key: it.key }, JSON.parse(it.json || '{}') as Fields];
    const [change, known] = [changeOf(it.change), saved.get(idOf(it))];
    if (change === 'removed') remove(edits, subject);
    // A definition with a pending removal looks new to the server.
    else if (change === 'added' && !known) add(edits, subject, fields, it.companyId);
    else set(edits, known, subject, fields);
    if (known && it.companyId && it.companyId !== known.companyId) {
      const old = edits.get(idOf(it)) ?? { ...subject, change: 'edited', fields: {}, previous: {} };
      edits.set(idOf(it), { ...old, companyId: it.companyId });
    }
  }
}

/** What a definition is called on screen. A prompt has both a title and a name, its key. A contract needs `Setup.title`. */
export function titleOf({ key, value }: Pick<Item, 'key' | 'value'>): string {
  return textOf(value.title) || textOf(value.name) || textOf(value.number) || wordsOf(key);
}

const RUSSIAN = 'a b v g d e zh z i y k l m n o p r s t u f kh ts ch sh shch  y  e yu ya'.split(' ');

/** A name as the part of an id after its prefix. */
export const slug = (name: string): string =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('ё', 'e')
    .replaceAll('ß', 'ss')
    .replaceAll(/[а-я]/g, (it) => RUSSIAN[it.charCodeAt(0) - 0x430] ?? '')
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, 48)
    .replaceAll(/^-|-$/g, '');

/** `stem`, or the first of `stem-2`, `stem-3`, … that is free. */
export function unused(stem: string, taken: (key: string) => boolean): string {
  let key = stem;
  for (let nth = 2; taken(key); nth++) key = `${stem}-${nth}`;
  return key;
}
