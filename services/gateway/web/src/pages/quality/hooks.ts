import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';

import { Problem } from '../../api/problem';
import { QUALITY, type Assessment } from '../../api/quality/evaluations';
import { useSession } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Refusal } from '../../parts/Why';

export const authorOf = (it: { author: string; authorName: string }): string => it.authorName || it.author;

/** The author of a change. For a person, the gateway replaces it by the login. */
export const useAuthor = (): string => useSession().name || 'portal';

/** Waits for a change, and then reads everything of quality again. */
export function useRefreshing(): <T>(change: Promise<T>) => Promise<T> {
  const client = useQueryClient();
  return async (change) => {
    const result = await change;
    await client.invalidateQueries({ queryKey: [QUALITY] });
    return result;
  };
}

/** As `useRefreshing`, for an appeal, decision or correction. It words the reasons that mean other things elsewhere. */
export function useReviewing(): <T>(change: Promise<T>) => Promise<T> {
  const [t, refreshing] = [useText(), useRefreshing()];
  return (change) =>
    refreshing(change).catch((error: unknown) => {
      const reason = error instanceof Problem && error.reason;
      if (reason === 'WRONG_STATE' || reason === 'TOO_LATE') throw new Refusal(t('review.outdated'));
      throw reason === 'BAD_ANSWER' ? new Refusal(t('review.incomplete')) : error;
    });
}

/** Hundredths of a percent as a percentage. The gateway leaves out a value that there is none of. */
export function useShare(): (basisPoints: number | string | undefined) => string {
  const { percent } = useFormats();
  return (basisPoints) => (basisPoints === undefined ? '–' : percent(Number(basisPoints) / 10_000));
}

const NOTHING: Assessment = { answers: [], marks: [], feedback: '' };

/** Answers and comments that survive a reload. They may quote the customer, so they end with the tab. */
export function useDraft(id: string, saved: Assessment = NOTHING) {
  const place = `trunkline-draft-${id}`;
  const [edited, setEdited] = useState(() => JSON.parse(sessionStorage.getItem(place) ?? 'null') as Assessment | null);
  useEffect(() => {
    if (edited) sessionStorage.setItem(place, JSON.stringify(edited));
    else sessionStorage.removeItem(place);
  }, [place, edited]);
  return {
    draft: edited ?? saved,
    unsaved: edited !== null,
    edit: (change: Partial<Assessment>) => setEdited((old) => ({ ...(old ?? saved), ...change })),
    forget: () => {
      sessionStorage.removeItem(place);
      setEdited(null);
    },
  };
}
