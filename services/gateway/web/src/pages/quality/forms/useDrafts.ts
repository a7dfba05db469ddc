import { useEffect, useState } from 'react';

import { useSession } from '../../../app/session';
import type { DraftForm } from './model';

export interface Draft {
  value: DraftForm;
  /** The server's form when the editing began; absent for a new form. */
  base?: DraftForm;
}

/** Stores a form's draft, or drops it. */
export type KeepDraft = (id: string, draft: Draft | undefined) => void;

function stored(prefix: string): Map<string, Draft> {
  const drafts = new Map<string, Draft>();
  for (const place of Object.keys(localStorage).filter((it) => it.startsWith(prefix))) {
    try {
      const draft = JSON.parse(localStorage.getItem(place) ?? '') as Draft;
      drafts.set(draft.value.id, draft);
    } catch {
      // A damaged draft must not block the page.
    }
  }
  return drafts;
}

/** The user's drafts of a client's forms. Each is stored by itself, so two tabs can edit different forms. */
export function useDrafts(company: string): [ReadonlyMap<string, Draft>, KeepDraft] {
  const prefix = `trunkline-form:${useSession().name ?? ''}:${company}:`;
  const [drafts, setDrafts] = useState(() => stored(prefix));
  useEffect(() => {
    const reload = ({ key }: StorageEvent) => key?.startsWith(prefix) && setDrafts(stored(prefix));
    addEventListener('storage', reload);
    return () => removeEventListener('storage', reload);
  }, [prefix]);
  const keep: KeepDraft = (id, draft) => {
    setDrafts((old) => new Map(draft ? [...old, [id, draft]] : [...old].filter(([it]) => it !== id)));
    try {
      if (draft) localStorage.setItem(prefix + id, JSON.stringify(draft));
      else localStorage.removeItem(prefix + id);
    } catch {
      // A draft that exceeds the storage still works until the page is closed.
    }
  };
  return [drafts, keep];
}
