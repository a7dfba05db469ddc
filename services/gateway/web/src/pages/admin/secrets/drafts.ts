/**
 * Secrets that are typed but not saved, by name, in memory alone. They outlive their fields, which are mounted anew
 * when a change set is applied or a row above is removed.
 */

import { useRouter } from '@tanstack/react-router';
import { useEffect, useSyncExternalStore } from 'react';

import { useText } from '../../../i18n/text';
import { session } from '../../../session/key';

const drafts = new Map<string, string>();
const listeners = new Set<() => void>();

export function setDraft(name: string, value: string): void {
  if (value) drafts.set(name, value);
  else drafts.delete(name);
  for (const listener of listeners) listener();
}

export const useDraft = (name: string): string => useSyncExternalStore(listen, () => drafts.get(name) ?? '');

/** While `unsaved`, leaving the form needs a confirmation. One answer counts for all fields. */
export function useLeaveWarning(unsaved: boolean): void {
  const t = useText();
  const { history } = useRouter();
  useEffect(() => {
    if (!unsaved) return undefined;
    return history.block({
      blockerFn: ({ currentLocation, nextLocation }) => {
        if (drafts.size === 0 || formAt(currentLocation) === formAt(nextLocation)) return false;
        if (!confirm(t('secret.leave'))) return true;
        discardAll();
        return false;
      },
    });
  }, [unsaved, history, t]);
}

/** The part of an address that selects a form. */
function formAt({ pathname, search }: { pathname: string; search: string }): string {
  const query = new URLSearchParams(search);
  return `${pathname} ${query.get('id') ?? query.get('client')}`;
}

function listen(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function discardAll(): void {
  for (const name of drafts.keys()) setDraft(name, '');
}

session.listen(discardAll);
