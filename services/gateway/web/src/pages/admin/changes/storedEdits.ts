import { useCallback, useEffect, useState } from 'react';

import type { Edit, Edits } from './edits';

type Change = (how: (edits: Map<string, Edit>) => void) => void;

/** Edits outlive the page. With a SIP password among them they stay in the tab alone. */
export function useStoredEdits(place: string): [Edits, Change] {
  const [edits, setEdits] = useState<Edits>(() => {
    try {
      return new Map(
        JSON.parse(sessionStorage.getItem(place) ?? localStorage.getItem(place) ?? '[]') as [string, Edit][],
      );
    } catch {
      return new Map();
    }
  });
  useEffect(() => {
    const secret = [...edits.values()].some((it) => it.fields.sip_password);
    for (const storage of [sessionStorage, localStorage]) storage.removeItem(place);
    try {
      if (edits.size > 0) (secret ? sessionStorage : localStorage).setItem(place, JSON.stringify([...edits]));
    } catch {
      // A set that exceeds the storage still works until the page is closed.
    }
  }, [edits, place]);
  const change = useCallback<Change>((how) => {
    setEdits((old) => {
      const next = new Map(old);
      how(next);
      return next;
    });
  }, []);
  return [edits, change];
}
