/** The configuration in force with the pending edits, for all set-up pages. */

import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query';
import { createContext, useContext, useEffect, useMemo, useState, type ReactNode } from 'react';

import { definitionsQuery, DIRECTORY, lastRevisionQuery, planChangeSet } from '../../../api/admin/configuration';
import type { ChangeSetPlan, FieldProblem } from '../../../api/admin/configuration';
import { namesQuery } from '../../../api/names';
import { useSession } from '../../../app/session';
import { compareNames } from '../../../format/text';
import { wordsOf } from '../../../format/ids';
import type { MessageId } from '../../../i18n/languages';
import { useText } from '../../../i18n/text';
import type { Read } from '../../../parts/Late';
import { add, edited, idOf, savedItems, set, slug, titleOf, unused, wire } from './edits';
import type { Edit, Edits, Fields, Item, Kind, Subject } from './edits';
import { useStoredEdits } from './storedEdits';
import { contractTitle, partNames } from './titles';

/** How long typing must pause before the server checks the edits. */
const CHECK_AFTER_MS = 350;

const PREFIXES: Partial<Record<Kind, string>> = {
  company: 'cmp',
  skill: 'skl',
  team: 'tem',
  calendar: 'cal',
  queue: 'que',
  flow: 'flw',
  agent: 'agt',
  contract: 'ctr',
  script: 'scr',
  inbox: 'inb',
  canned_reply: 'rpl',
};
const KINDS = new Map(Object.entries(PREFIXES).map(([kind, prefix]) => [prefix, kind as Kind]));

export interface Setup {
  /** Empty until the definitions have come. */
  revision: string;
  read: Read;
  saved: ReadonlyMap<string, Item>;
  edits: Edits;
  /** The definitions of a kind: new ones first, then by name. The array changes only when one of them does. */
  items: (kind: Kind) => Item[];
  item: (kind: Kind, key: string) => Item | undefined;
  /** The name of an id; any other text unchanged. */
  name: (id: string) => string;
  /** What a definition is called, also a contract. `short` is for a place that names the client already. */
  title: (of: Omit<Item, 'saved' | 'change'>, short?: boolean) => string;
  /** The title of the prompt that flows know by this name; the name itself when it has none. */
  promptTitle: (name: string) => string;
  newId: (kind: Kind, name: string) => string;
  change: (how: (edits: Map<string, Edit>) => void) => void;
  update: (item: Item, patch: Fields) => void;
  /** The server's last verdict on the edits, and whether it is about the present ones. */
  check: { plan?: ChangeSetPlan; current: boolean; read: Read };
  problems: (subject: Subject) => FieldProblem[];
  /** As `2026-12-24T13:00`; empty for now. */
  effectiveAt: string;
  setEffectiveAt: (at: string) => void;
  reviewing: boolean;
  setReviewing: (open: boolean) => void;
}

const Context = createContext<Setup | null>(null);

export function useSetup(): Setup {
  const setup = useContext(Context);
  if (!setup) throw new Error('no SetupProvider is above');
  return setup;
}

/** What the fields of a form need. A page outside the set-up provides its own. */
type FieldSource = Pick<Setup, 'name' | 'update' | 'problems'> & Partial<Pick<Setup, 'promptTitle'>>;

export const FieldSourceContext = createContext<FieldSource | null>(null);

export function useFieldSource(): FieldSource {
  const [own, setup] = [useContext(FieldSourceContext), useContext(Context)];
  const source = own ?? setup;
  if (!source) throw new Error('no SetupProvider is above');
  return source;
}

export const msOf = (local: string): string => (local ? String(new Date(local).getTime()) : '0');

/** A value that follows another one after a pause. */
export function useSettled<T>(value: T): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), CHECK_AFTER_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

function groupBy<T>(all: Iterable<T>, key: (it: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const it of all) {
    const group = groups.get(key(it));
    if (group) group.push(it);
    else groups.set(key(it), [it]);
  }
  return groups;
}

/** Looks up definitions with their edits. It remembers each list, because thousands of agents are too many for every keystroke. */
function lister(saved: ReadonlyMap<string, Item>): (kind: Kind, edits: Edit[]) => Item[] {
  const named = [...saved.values()].map((it) => [titleOf(it), it] as const);
  const sorted = named.toSorted(([one, a], [other, b]) => compareNames(one, other) || compareNames(a.key, b.key));
  const kinds = groupBy(
    sorted.map(([, it]) => it),
    (it) => it.kind,
  );
  const lists = new Map<Kind, { edits: Edit[]; items: Item[] }>();
  return (kind, edits) => {
    const last = lists.get(kind);
    if (last?.edits.length === edits.length && edits.every((it, at) => it === last.edits[at])) return last.items;
    const byKey = new Map(edits.map((it) => [it.key, it]));
    const added = edits.filter((it) => it.change === 'added').flatMap((it) => edited(undefined, it) ?? []);
    const known = (kinds.get(kind) ?? []).flatMap((it) => {
      const edit = byKey.get(it.key);
      return edit?.change === 'added' ? [] : ((edit && edited(it, edit)) ?? it);
    });
    const items = kind === 'contract' ? newestVersions([...known, ...added]) : [...added.toReversed(), ...known];
    lists.set(kind, { edits, items });
    return items;
  };
}

function newestVersions(versions: Item[]): Item[] {
  const newest = new Map<unknown, Item>();
  for (const it of versions) {
    const before = newest.get(it.value.id);
    newest.set(it.value.id, it.change === 'added' && before?.saved ? { ...it, saved: before.saved } : it);
  }
  return [...newest.values()];
}

export function SetupProvider({ children }: { children: ReactNode }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const definitions = useQuery(definitionsQuery);
  const last = useQuery(lastRevisionQuery);
  // Only the history speaks of removed definitions, so it alone asks for their names.
  const former = useQuery({ ...namesQuery(), enabled: false }).data?.names;
  const revision = definitions.data?.revision ?? '';
  const [edits, change] = useStoredEdits(`trunkline-changes-${useSession().name ?? ''}`);
  const [effectiveAt, setEffectiveAt] = useState('');
  const [reviewing, setReviewing] = useState(false);

  const settled = useSettled(edits);
  const request = useMemo(() => wire(settled), [settled]);
  const fingerprint = useMemo(() => JSON.stringify(request), [request]);
  const checked = useQuery({
    queryKey: [DIRECTORY, 'plan', revision, effectiveAt, fingerprint],
    queryFn: ({ signal }) => planChangeSet(request, msOf(effectiveAt), signal),
    enabled: request.length > 0 && revision !== '',
    placeholderData: keepPreviousData,
    gcTime: 0,
    refetchInterval: ({ state }) => (state.error ? 3000 : false),
  });
  const newest = Math.max(Number(last.data ?? 0), Number(checked.data?.baseRevision ?? 0));
  useEffect(() => {
    if (revision && newest > Number(revision)) void queries.invalidateQueries({ queryKey: [DIRECTORY] });
  }, [newest, revision, queries]);

  const saved = useMemo(() => savedItems(definitions.data?.definitions ?? []), [definitions.data]);
  const list = useMemo(() => lister(saved), [saved]);
  const plan = edits.size > 0 && settled.size > 0 ? checked.data?.plan : undefined;
  const current = settled === edits && !checked.isPlaceholderData && !checked.error;
  const [error, dataUpdatedAt] = [definitions.error ?? last.error, definitions.dataUpdatedAt];
  const checkError = edits.size > 0 ? checked.error : null;

  const setup = useMemo((): Setup => {
    const byKind = groupBy(edits.values(), (it) => it.kind);
    const problems = groupBy(plan?.problems ?? [], idOf);
    const items = (kind: Kind) => list(kind, byKind.get(kind) ?? []);
    const item = (kind: Kind, key: string) => {
      if (kind === 'contract') return items(kind).find((it) => it.value.id === key.split('/')[0]);
      const [known, edit] = [saved.get(idOf({ kind, key })), edits.get(idOf({ kind, key }))];
      return edit ? edited(known, edit) : known;
    };
    let parts: Map<string, string> | undefined;
    const name = (id: string): string => {
      if (!/^[a-z]{3}_[a-z0-9-]+(\/\d+)?$/.test(id)) return id;
      const kind = KINDS.get(id.slice(0, 3));
      const found = kind && item(kind, id);
      if (found) return title(found);
      if (kind === 'contract') return t('setup.kind.contract');
      parts ??= partNames([...items('operator'), ...items('company')]);
      const known = parts.get(id) ?? former?.find((it) => it.id === id)?.name;
      return known || (kind || /^(sit|trk|sel)_/.test(id) ? wordsOf(id) : id);
    };
    const unit = (word: string) => t(`setup.word.${word}` as MessageId);
    const title: Setup['title'] = (it, short) => {
      if (it.kind !== 'contract') return titleOf(it);
      const client = name(it.companyId) || t('setup.kind.contract');
      return contractTitle(it, short ? '' : client, items('contract'), unit) || client;
    };
    return {
      revision,
      saved,
      edits,
      items,
      item,
      change,
      effectiveAt,
      setEffectiveAt,
      reviewing,
      setReviewing,
      read: { error, dataUpdatedAt },
      check: { plan, current, read: { error: checkError, dataUpdatedAt: 0 } },
      problems: (subject) => problems.get(idOf(subject)) ?? [],
      name,
      title,
      promptTitle: (key) => titleOf(item('prompt', key) ?? { key, value: { name: key } }),
      newId: (kind, text) => unused(`${PREFIXES[kind]}_${slug(text) || kind}`, (key) => Boolean(item(kind, key))),
      update: (it, patch) =>
        change((next) => {
          if (it.kind !== 'contract' || it.change === 'added') return set(next, saved.get(idOf(it)), it, patch);
          // An agreed version never changes: an edit starts the next one.
          const version = Number(it.value.version) + 1;
          const subject = { kind: it.kind, key: `${String(it.value.id)}/${version}` };
          add(next, subject, { ...it.value, effective_from: undefined, version, ...patch }, it.companyId);
        }),
    };
  }, [
    t,
    former,
    revision,
    saved,
    edits,
    list,
    change,
    plan,
    current,
    effectiveAt,
    reviewing,
    error,
    dataUpdatedAt,
    checkError,
  ]);
  return <Context value={setup}>{children}</Context>;
}
