/** Binds the fields of a form to a place in a definition. */

import { createContext, useContext, type ReactNode } from 'react';

import { useFieldSource } from '../changes/context';
import { isFields, same, type Fields, type Item, type Json } from '../changes/edits';

export type Step = string | number;

interface Place {
  item: Item;
  path: Step[];
  /** Takes the place of the change set's `update`, for a form that shows the definition in another shape. */
  write?: (patch: Fields) => void;
}

/** Parts that mean nothing without a key, unlike `voicemail: {}`. */
const OPTIONAL_PARTS = new Set<Step>([
  'alerts',
  'retention',
  'speech',
  'ring',
  'retry',
  'ageing',
  'last_agent',
  'contact',
  'account',
  'minimum',
  'rosters',
  'adherence',
]);

const Context = createContext<Place | null>(null);

export function usePlace(): Place {
  const place = useContext(Context);
  if (!place) throw new Error('no Form is above');
  return place;
}

/** The fields inside edit this definition. */
export function Form({ item, write, children }: Omit<Place, 'path'> & { children: ReactNode }): ReactNode {
  // The item changes with every edit, so there is nothing to memoise.
  // oxlint-disable-next-line react/jsx-no-constructed-context-values
  return <Context value={{ item, path: [], write }}>{children}</Context>;
}

/** The fields inside edit a part of the definition. */
export function Part({ at, children }: { at: Step | Step[]; children: ReactNode }): ReactNode {
  const place = usePlace();
  // oxlint-disable-next-line react/jsx-no-constructed-context-values
  return <Context value={{ ...place, path: [...place.path, ...[at].flat()] }}>{children}</Context>;
}

export function valueAt(value: Json | undefined, path: Step[]): Json | undefined {
  return path.reduce((it, step) => (Array.isArray(it) ? it[Number(step)] : isFields(it) ? it[step] : undefined), value);
}

function written(old: Json | undefined, [step, ...rest]: Step[], value: Json | undefined): Json | undefined {
  if (step === undefined) return value;
  let inner = written(valueAt(old, [step]), rest, value);
  if (OPTIONAL_PARTS.has(step) && isFields(inner) && Object.keys(inner).length === 0) inner = undefined;
  if (Array.isArray(old)) return old.with(Number(step), inner ?? {});
  const { [step]: _, ...others } = isFields(old) ? old : ({} as Fields);
  return inner === undefined ? others : { ...others, [step]: inner };
}

export interface Bound {
  value: Json | undefined;
  saved: Json | undefined;
  /** Whether it differs from the definition in force. */
  edited: boolean;
  set: (value: Json | undefined) => void;
  /** The server's problems at this place, and those at places inside it. */
  own: string[];
  all: string[];
}

/** The value of a key at the present place; without a key, of the place itself. */
export function useBound(key?: Step): Bound {
  const { item, path: around, write } = usePlace();
  const { update, problems } = useFieldSource();
  const path = key === undefined ? around : [...around, key];
  const place = path
    .map((it) => (typeof it === 'number' ? `[${it}]` : `.${it}`))
    .join('')
    .slice(1);
  const [value, saved] = [valueAt(item.value, path), valueAt(item.saved, path)];
  const inside = problems(item).filter(
    (it) => it.field.startsWith(place) && (!place || /^($|[.[])/.test(it.field.slice(place.length))),
  );
  return {
    value,
    saved,
    edited: item.saved !== undefined && !same(value, saved),
    own: inside.filter((it) => it.field === place).map((it) => it.reason),
    all: inside.map((it) => it.reason),
    set: (next) => {
      const top = String(path[0]);
      const patch = { [top]: valueAt(written(item.value, path, next), [top]) };
      if (write) write(patch);
      else update(item, patch);
    },
  };
}
