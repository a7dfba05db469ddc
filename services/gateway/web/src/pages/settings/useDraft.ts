/** The unsaved edits of a settings page. They are saved as one revision, without a change set. */

import { useMutation } from '@tanstack/react-query';
import { useBlocker } from '@tanstack/react-router';
import { useState } from 'react';

import { Problem } from '../../api/problem';
import type { SettingsResult } from '../../api/settings';
import { useText } from '../../i18n/text';
import { edited, idOf, same, set, type Edits, type Fields, type Item } from '../admin/changes/edits';
import { valueAt } from '../admin/fields/scope';

const NO_EDITS: Edits = new Map();

export interface Change {
  fields: Fields;
  previous: Fields;
  comment: string;
}

export interface Store {
  /** The values that an edit begins from. */
  saved: Fields;
  save: (change: Change) => Promise<Pick<SettingsResult, 'problems'> & { waiting?: boolean }>;
  /** Reads `saved` anew, after a refusal too. */
  refresh: () => Promise<unknown>;
}

export type Draft = ReturnType<typeof useDraft>;

export function useDraft({ saved, save, refresh }: Store) {
  const t = useText();
  const [edits, setEdits] = useState(NO_EDITS);
  const [comment, setComment] = useState('');
  // Only the set-up reads an item's kind and key.
  const base: Item = { kind: 'operator', key: '', companyId: '', value: saved, saved };
  const edit = edits.get(idOf(base));
  const item = (edit && edited(base, edit)) ?? base;
  const clear = () => {
    setEdits(NO_EDITS);
    setComment('');
  };
  const saving = useMutation({
    mutationFn: save,
    onSettled: async (answer) => {
      await refresh();
      if (answer?.problems.length === 0) clear();
    },
  });
  useBlocker({
    shouldBlockFn: ({ current, next }) => current.pathname !== next.pathname && !confirm(t('settings.leave')),
    disabled: !edit,
  });
  const stale = saving.error instanceof Problem && saving.error.reason === 'SETTINGS_CHANGED';
  const conflicts = Object.keys((stale && edit?.previous) || {}).filter((it) => !same(edit?.previous[it], saved[it]));
  // The form shows the present values of the conflicts, so the next request replaces those.
  const seen = Object.fromEntries(conflicts.map((key) => [key, saved[key] ?? null]));
  const sent = { ...saved, ...saving.variables?.fields };
  // A problem is about the value that was sent. Once a row is moved or removed, its place holds another one.
  const problems = (saving.data?.problems ?? []).filter(({ field }) => {
    const path = field.match(/[^.[\]]+/g) ?? [];
    return same(valueAt(sent, path), valueAt(item.value, path));
  });
  return {
    item,
    saved,
    saving,
    conflicts,
    problems,
    comment,
    setComment,
    update: (patch: Fields) => {
      const next = new Map(edits);
      set(next, base, base, patch);
      setEdits(next);
      if (next.size === 0) saving.reset();
    },
    submit: () => {
      if (edit) saving.mutate({ fields: edit.fields, previous: { ...edit.previous, ...seen }, comment });
    },
    discard: () => {
      clear();
      saving.reset();
    },
  };
}
