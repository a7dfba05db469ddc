import { useQueryClient } from '@tanstack/react-query';
import { Link, useNavigate, useRouter, type HistoryState } from '@tanstack/react-router';
import { useEffect, type ReactNode } from 'react';

import { decideArticle, KNOWLEDGE } from '../../../api/knowledge/articles';
import type { Article } from '../../../api/knowledge/desk';
import { useMay } from '../../../app/session';
import { sortedByName } from '../../../format/text';
import { useLanguageName, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';

declare module '@tanstack/react-router' {
  interface HistoryState {
    /** The words of a failed search. They may name a customer, so they stay out of the address. */
    articleTitle?: string;
  }
}

export const ROUTE = '/$company/knowledge';
const LANGUAGES = 'ar cs da de el en es fi fr hu it kk nl no pl pt ro ru sv tr uk'.split(' ');

/** `view=edit` edits the article `id`, or a new one. `view=compose` starts a news item. */
export type Place = Partial<Record<'view' | 'id' | 'version' | 'from' | 'to', string>>;

export function To(props: Place & { className?: string; state?: HistoryState; children: ReactNode }): ReactNode {
  const { className, state, children, ...search } = props;
  return (
    <Link from={ROUTE} to="." activeOptions={{ exact: true }} {...{ search, className, state }}>
      {children}
    </Link>
  );
}

export function useGo(): (search: Place) => void {
  const navigate = useNavigate({ from: ROUTE });
  return (search) => void navigate({ search, ignoreBlocker: true });
}

export function useRefresh(): () => Promise<void> {
  const queries = useQueryClient();
  return () => queries.invalidateQueries(KNOWLEDGE);
}

/** Asks before the page is left. The router's `useBlocker` would be part of the first script. */
export function useLeaveQuestion(question: string | false): void {
  const { history } = useRouter();
  useEffect(() => (question ? history.block({ blockerFn: () => !confirm(question) }) : undefined), [question, history]);
}

export function LanguageField(props: { label: string; value: string; set: (tag: string) => void }): ReactNode {
  const name = useLanguageName();
  return (
    <label>
      {props.label}
      <select value={props.value} onChange={({ target }) => props.set(target.value)}>
        {sortedByName([...new Set([props.value, ...LANGUAGES])], name).map((it) => (
          <option key={it} value={it}>
            {name(it)}
          </option>
        ))}
      </select>
    </label>
  );
}

export function State({ of: { state, overridden, properties } }: { of: Article }): ReactNode {
  const t = useText();
  const word = state.replace('ARTICLE_STATE_', '');
  const tone = word === 'REJECTED' || overridden ? 'lost' : word === 'PUBLISHED' ? 'kept' : 'live';
  return (
    <span className={`outcome ${tone}`}>
      {t('knowledge.state', { state: word === 'PENDING' && properties?.archived ? 'ARCHIVING' : word })}
      {overridden && ` · ${t('knowledge.overridden')}`}
    </span>
  );
}

/** Approves the listed versions. One that has changed since is refused, and the others go on. */
export function ApproveAll({ of }: { of: Article[] }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  const act = async () => {
    const errors: unknown[] = [];
    for (const it of of) await decideArticle(it, true).catch((error: unknown) => errors.push(error));
    await refresh();
    if (errors.length > 0) throw errors[0];
  };
  if (!useMay('approve') || of.length === 0) return null;
  const effect = t('knowledge.approveAllEffect', { count: of.length });
  return <Action main signed={false} title={t('knowledge.approveAll')} effect={effect} act={act} />;
}
