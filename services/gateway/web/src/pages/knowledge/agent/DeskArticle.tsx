import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useId, type ReactNode } from 'react';

import { confirmNews, deskArticleQuery, NEWS_KEY, recordUse } from '../../../api/knowledge/desk';
import type { Article, ArticleUse } from '../../../api/knowledge/desk';
import { useNow } from '../../../app/now';
import { useSession } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Failed } from '../../../parts/Why';
import { ArticleText, isConflict } from '../ArticleText';

/** A user at another agent's desk cannot confirm that agent's news. A key can. */
export function useMayConfirm(agentId: string): boolean {
  const who = useSession();
  return who.agentId === agentId || !who.expiresAtMs;
}

/** The agent's receipt of news, or when it is due and what follows without it. */
export function ReceiptStatus({ of }: { of: Article }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const overdue = useNow(5000) >= Number(of.dueAtMs);
  if (!of.receiptRequired)
    return of.readAtMs === '0' ? dayTime(of.publishedAtMs) : t('agentNews.readAt', { at: dayTime(of.readAtMs) });
  return (
    <span className={overdue ? 'missed' : undefined}>
      {t('agentNews.due', { overdue, at: dayTime(of.dueAtMs) })}{' '}
      {of.properties?.news?.important && t('agentNews.hold', { overdue })}
    </span>
  );
}

/** The button that opened the text has left the page, and the focus with it. */
const takeFocus = (heading: HTMLElement | null) => {
  if (document.activeElement === document.body) heading?.focus();
};

interface Props {
  agentId: string;
  articleId: string;
  contactId?: string;
  /** Called once the receipt is recorded. */
  confirmed?: () => void;
}

/** An article with its rating, or news with its receipt. Its parent keys it by the article. */
export function DeskArticle({ agentId, articleId, contactId = '', confirmed }: Props): ReactNode {
  const t = useText();
  const { day } = useFormats();
  const queries = useQueryClient();
  const mayConfirm = useMayConfirm(agentId);
  const read = useQuery(deskArticleQuery(agentId, articleId, useId()));
  const { article, html = '' } = read.data ?? {};
  const { title, language, news } = article?.properties ?? {};
  const rateable = Boolean(article && !news);
  useEffect(() => {
    // A lost count is no reason to interrupt the agent.
    if (rateable) recordUse(agentId, articleId, 'OPENED', contactId).catch(() => {});
  }, [rateable, agentId, articleId, contactId]);
  const rating = useMutation({ mutationFn: (use: ArticleUse) => recordUse(agentId, articleId, use, contactId) });
  const confirming = useMutation({
    mutationFn: (shown: Article) => confirmNews(agentId, shown),
    onError: (error) => isConflict(error) && read.refetch(),
    onSuccess: async () => {
      await queries.invalidateQueries({ queryKey: [NEWS_KEY] });
      confirmed?.();
    },
  });
  if (!article) return <Late of={read} />;
  const unread = article.receiptRequired && !confirming.isSuccess;
  return (
    <article className="desk-article">
      <h2 ref={takeFocus} tabIndex={-1} lang={language}>
        {title}
      </h2>
      <p className="small quiet" role="status">
        {!news && t('knowledge.updated', { at: day(article.publishedAtMs) })}
        {news && (confirming.isSuccess ? t('agentNews.confirmed') : <ReceiptStatus of={article} />)}
      </p>
      <ArticleText html={html} language={language} />
      <Late of={read} />
      {isConflict(confirming.error) ? (
        <p role="alert" className="missed">
          {t('agentNews.changed')}
        </p>
      ) : (
        <Failed of={news ? confirming : rating} />
      )}
      <div className="acts">
        {unread && mayConfirm && (
          <>
            <button type="button" className="main" onClick={() => confirming.isPending || confirming.mutate(article)}>
              {t('agentNews.confirm')}
            </button>
            <span className="small quiet">{t('agentNews.counted')}</span>
          </>
        )}
        {rateable &&
          (['HELPFUL', 'UNHELPFUL'] as const).map((use) => (
            <button
              key={use}
              type="button"
              aria-pressed={rating.isSuccess && rating.variables === use}
              onClick={() => rating.mutate(use)}
            >
              {t('knowledge.rate', { use })}
            </button>
          ))}
      </div>
    </article>
  );
}
