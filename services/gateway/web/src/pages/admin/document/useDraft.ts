import { useEffect, useState } from 'react';

import { useSession } from '../../../app/session';

const EMPTY = { fileName: 'operator.yaml', text: '' };

/** The document in the editor. Until it is applied it outlives the page, but not the tab: it may hold passwords. */
export function useDraft(applied: boolean) {
  const place = `trunkline-document-${useSession().name ?? ''}`;
  const [draft, setDraft] = useState(() => {
    try {
      return (JSON.parse(sessionStorage.getItem(place) ?? 'null') as typeof EMPTY | null) ?? EMPTY;
    } catch {
      return EMPTY;
    }
  });
  useEffect(() => {
    sessionStorage.removeItem(place);
    try {
      if (draft.text && !applied) sessionStorage.setItem(place, JSON.stringify(draft));
    } catch {
      // A document that exceeds the storage still works until the page is closed.
    }
  }, [draft, applied, place]);
  return [draft, setDraft] as const;
}
