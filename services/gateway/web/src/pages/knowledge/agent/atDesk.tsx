/** What the desk shows of the knowledge base. Without channels it shows nothing, and no error. */

import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import type { AtDesk, Slot } from '../../../api/desk/desk';
import type { ThreadMessage } from '../../../api/desk/threads';
import { companiesQuery, newsQuery } from '../../../api/knowledge/desk';
import { useNames } from '../../../api/names';
import { reasonsQuery } from '../../../api/quality/figures';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Hits } from '../ArticleText';
import { DeskArticle, ReceiptStatus, useMayConfirm } from './DeskArticle';
import { DeskSearch, TitleList, useHits } from './DeskSearch';
import { suggestionOf } from './suggestion';

const SUGGESTION_COUNT = 3;

/** The first unread news. Its text opens in place, since a dialog would block the controls of a call. */
export function NewsBanner({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const enabled = useMayConfirm(agentId);
  const unread = useQuery({ ...newsQuery(agentId, 'unread'), enabled }).data ?? [];
  // A contact should find the answer in the cache.
  useQuery(companiesQuery(agentId));
  const [openId, setOpenId] = useState('');
  // News that arrives meanwhile does not replace the open one.
  const opened = unread.find((it) => it.articleId === openId);
  const news = opened ?? unread[0];
  if (!news || !enabled) return null;
  const { articleId, properties } = news;
  return (
    <section className="news-banner" aria-label={t('agentNews.unread')}>
      <div>
        <p className="short token">
          <b>{t('agentNews.unread')}</b>
          {!opened && <b lang={properties?.language}>: {properties?.title}</b>}
        </p>
        <p className="small quiet">
          {name(news.companyId)}
          {!opened && (
            <>
              {' '}
              · <ReceiptStatus of={news} />
            </>
          )}
          {unread.length > 1 && ` · ${t('agentMessage.more', { count: unread.length - 1 })}`}
        </p>
      </div>
      <button type="button" aria-expanded={Boolean(opened)} onClick={() => setOpenId(opened ? '' : articleId)}>
        {t(opened ? 'agentNews.later' : 'agentNews.read')}
      </button>
      {opened && <DeskArticle key={articleId} {...{ agentId, articleId }} confirmed={() => setOpenId('')} />}
    </section>
  );
}

interface Props {
  agentId: string;
  slot: Slot;
  contact: AtDesk | undefined;
  messages: ThreadMessage[];
}

export function KnowledgePanel(props: Props): ReactNode {
  const companies = useQuery(companiesQuery(props.agentId)).data;
  return companies?.includes(props.slot.companyId) && <Panel {...props} />;
}

function Panel({ agentId, slot: { companyId, contactId }, contact, messages }: Props): ReactNode {
  const t = useText();
  const [tab, setTab] = useState<'knowledge' | 'news'>('knowledge');
  const [articleId, open] = useState('');
  const scope = { agentId, companyId, contactId };
  const { content } = messages.findLast((it) => it.kind === 'MESSAGE_KIND_CUSTOMER' && it.content?.text) ?? {};
  const suggestion = suggestionOf({
    // The field of the reason fills this query.
    reason: useQuery({ ...reasonsQuery(agentId, contactId), enabled: false }).data?.chosen,
    message: content?.text,
    subject: contact?.contact?.about?.subject,
    queue: contact?.queueName,
  });
  const suggested = useHits(scope, suggestion?.query ?? '');
  const read = useQuery(newsQuery(agentId, tab === 'news' ? 'all' : 'unread'));
  const news = read.data?.filter((it) => it.companyId === companyId);
  const unreadCount = news?.filter((it) => it.receiptRequired).length ?? 0;
  const article = articleId && (
    <>
      <button type="button" className="link small" onClick={() => open('')}>
        {t('knowledge.back')}
      </button>
      <DeskArticle key={articleId} {...{ agentId, articleId, contactId }} />
    </>
  );
  return (
    <section className="pane knowledge-panel" aria-label={t('nav.knowledge')}>
      <div className="knowledge-tabs">
        {(['knowledge', 'news'] as const).map((it) => (
          <button
            key={it}
            type="button"
            className="bare"
            aria-pressed={it === tab}
            onClick={() => {
              setTab(it);
              open('');
            }}
          >
            {it === 'news' ? `${t('agentNews.title')} ${unreadCount || ''}` : t('nav.knowledge')}
          </button>
        ))}
      </div>
      {tab === 'knowledge' ? (
        <DeskSearch {...{ scope, open, article }}>
          {suggestion && suggested.data && !suggested.isPlaceholderData && (
            <>
              <p className="small quiet two-lines">
                {t('knowledge.suggested', { ...suggestion, count: suggested.data.length })}
              </p>
              <Hits of={suggested.data.slice(0, SUGGESTION_COUNT)} open={open} />
            </>
          )}
        </DeskSearch>
      ) : (
        article || (
          <>
            <Late of={read} />
            {news?.length === 0 ? (
              <p className="quiet">{t('agentNews.none')}</p>
            ) : (
              <TitleList of={news ?? []} open={open} />
            )}
          </>
        )
      )}
    </section>
  );
}
