import './knowledge.css';

import { useEffect, useMemo, useState, type ReactNode } from 'react';

import type { Hit } from '../../api/knowledge/desk';
import { Problem } from '../../api/problem';
import { useText } from '../../i18n/text';
import { elementsOf } from './elements';

export const QUERY_LENGTH_MAX = 2000;
const DEBOUNCE_MS = 250;

export const isConflict = (error: unknown): boolean => error instanceof Problem && error.reason === 'ARTICLE_CHANGED';

export function useDebounced(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

export function ArticleText({ html, language }: { html: string; language: string | undefined }): ReactNode {
  const content = useMemo(() => elementsOf(new DOMParser().parseFromString(html, 'text/html').body), [html]);
  return (
    <div className="article-text" lang={language} dir="auto">
      {content}
    </div>
  );
}

export function Hits({ of, open }: { of: Hit[]; open: (articleId: string) => void }): ReactNode {
  const t = useText();
  return (
    <ul className="article-list">
      {of.map((it) => (
        <li key={it.articleId}>
          <button type="button" className="link" lang={it.language} onClick={() => open(it.articleId)}>
            {it.title}
          </button>
          {it.news && <span className="small quiet"> · {t('agentNews.item')}</span>}
          <p className="small quiet two-lines" lang={it.language}>
            {it.excerpt}
          </p>
        </li>
      ))}
    </ul>
  );
}
