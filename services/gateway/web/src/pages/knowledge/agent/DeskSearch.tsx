import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useRef, useState, type ReactNode } from 'react';

import { searchDesk, type Article } from '../../../api/knowledge/desk';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Hits, QUERY_LENGTH_MAX, useDebounced } from '../ArticleText';
import { ReceiptStatus } from './DeskArticle';

/** With the debounce, about 2 s after the last key. */
const SUBMIT_AFTER_MS = 1750;

interface Scope {
  agentId: string;
  companyId: string;
  contactId?: string;
}

export const useHits = ({ agentId, companyId, contactId }: Scope, query: string) =>
  useQuery({
    queryKey: ['desk search', agentId, companyId, query],
    queryFn: ({ signal }) => searchDesk(agentId, { companyId, contactId, query, submitted: false }, signal),
    enabled: query !== '',
    retry: false,
    placeholderData: keepPreviousData,
  });

interface Props {
  scope: Scope;
  /** Opens an article, or closes it with an empty id. */
  open: (articleId: string) => void;
  /** An open article, which takes the place of the hits. */
  article?: ReactNode;
  /** Shown while the field is empty. */
  children: ReactNode;
}

/** Searches while the agent types. A finished query is submitted once, so that the client learns what is missing. */
export function DeskSearch({ scope, open, article, children }: Props): ReactNode {
  const t = useText();
  const [text, setText] = useState('');
  const typed = text.trim();
  const query = useDebounced(typed);
  const found = useHits(scope, query);
  const submitted = useRef(new Set<string>());
  const submit = () => {
    if (!typed || submitted.current.has(typed)) return;
    submitted.current.add(typed);
    const { agentId, ...about } = scope;
    searchDesk(agentId, { ...about, query: typed, submitted: true }).catch(() => submitted.current.delete(typed));
  };
  const missed = typed === query && !found.isPlaceholderData && found.data?.length === 0 ? query : '';
  const submitMissed = useEffectEvent(submit);
  useEffect(() => {
    const timer = missed ? setTimeout(submitMissed, SUBMIT_AFTER_MS) : undefined;
    return () => clearTimeout(timer);
  }, [missed]);
  const searching = typed !== '' && query !== '';
  return (
    <>
      <input
        type="search"
        aria-label={t('knowledge.search')}
        placeholder={t('knowledge.search')}
        aria-keyshortcuts="Alt+I"
        data-key="Alt+I"
        maxLength={QUERY_LENGTH_MAX}
        value={text}
        onChange={({ target }) => {
          setText(target.value);
          if (article) open('');
        }}
        onKeyDown={({ key, nativeEvent }) => key === 'Enter' && !nativeEvent.isComposing && submit()}
      />
      {article || (searching ? <Hits of={found.data ?? []} open={open} /> : children)}
      {!article && searching && <Late of={found} />}
      <p className="quiet" role="status">
        {!article && missed && t('knowledge.noHits')}
      </p>
    </>
  );
}

interface ListProps {
  of: Article[];
  open: (articleId: string) => void;
  /** Names the company of news, in a list of several companies. */
  name?: (id: string) => string;
}

export function TitleList({ of, open, name }: ListProps): ReactNode {
  return (
    <ul className="article-list">
      {of.map((it) => (
        <li key={it.articleId} className={it.receiptRequired ? 'unread' : undefined}>
          <button type="button" className="link" lang={it.properties?.language} onClick={() => open(it.articleId)}>
            {it.properties?.title}
          </button>
          {it.properties?.news && (
            <p className="small quiet">
              {name && `${name(it.companyId)} · `}
              <ReceiptStatus of={it} />
            </p>
          )}
        </li>
      ))}
    </ul>
  );
}
