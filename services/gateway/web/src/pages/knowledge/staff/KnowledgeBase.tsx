import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { articlesQuery, searchQuery, summaryQuery } from '../../../api/knowledge/articles';
import type { Article } from '../../../api/knowledge/desk';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useLanguageName, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Hits, QUERY_LENGTH_MAX, useDebounced } from '../ArticleText';
import { ArticlePage } from './ArticlePage';
import { EditorPage } from './Editor';
import { FolderImport } from './FolderImport';
import { ApproveAll, ROUTE, State, To, useGo } from './parts';
import { Usage } from './Usage';

const VIEWS = ['articles', 'news', 'pending', 'usage', 'import', 'edit', 'compose'];

/** A company's articles and news. The views share a route, because each route adds to the first script. */
export function KnowledgeBase(): ReactNode {
  const t = useText();
  useTitle(t('nav.knowledgeBase'));
  const { company } = useParams({ from: ROUTE });
  const { view: asked = 'articles', id = '', version } = useSearch({ from: ROUTE });
  const [reads, writes] = [useMay('knowledge'), useMay('writeKnowledge')];
  const { pendingCount = 0, approvalRequired } = useQuery(summaryQuery(company)).data ?? {};
  // A writer's link gives a reader the article, or the list.
  const view = (writes ? VIEWS : VIEWS.slice(0, 4)).includes(asked) ? asked : 'articles';
  const editing = view === 'edit' || view === 'compose';
  if (!reads) return <Missing />;
  if (editing || id) {
    const props = { company, id, version: Number(version) || 0 };
    return (
      <main id="main" className="page knowledge" key={`${view} ${id} ${version}`}>
        {editing ? <EditorPage {...props} news={view === 'compose'} /> : <ArticlePage {...props} />}
      </main>
    );
  }
  const tabs = {
    articles: t('knowledge.articles'),
    news: t('agentNews.title'),
    pending: t('knowledge.pending', { count: pendingCount }),
    usage: t('knowledge.usage'),
    ...(writes && { import: t('knowledge.import') }),
  };
  return (
    <main id="main" className="page knowledge">
      <div className="heading">
        <h1>{t('nav.knowledgeBase')}</h1>
        {writes && (
          <div className="acts">
            <To view="edit" className="file">
              {t('knowledge.new')}
            </To>
            <To view="compose" className="file">
              {t('agentNews.new')}
            </To>
          </div>
        )}
      </div>
      <nav className="page-tabs" aria-label={t('nav.knowledgeBase')}>
        {Object.entries(tabs).map(([it, title]) => (
          <Link
            key={it}
            from={ROUTE}
            to="."
            search={{ view: it === 'articles' ? undefined : it }}
            activeOptions={{ explicitUndefined: true }}
          >
            {title}
          </Link>
        ))}
      </nav>
      {(view === 'articles' || view === 'news') && <Search key={view} company={company} news={view === 'news'} />}
      {view === 'pending' && [false, true].map((news) => <List key={`${news}`} {...{ company, news }} pending />)}
      {view === 'pending' && approvalRequired && <p className="foot quiet">{t('knowledge.approvalRequired')}</p>}
      {view === 'usage' && <Usage company={company} />}
      {view === 'import' && <FolderImport company={company} />}
    </main>
  );
}

function Search({ company, news }: { company: string; news: boolean }): ReactNode {
  const t = useText();
  const go = useGo();
  const [text, setText] = useState('');
  const query = useDebounced(text.trim());
  const found = useQuery({ ...searchQuery(company, query), enabled: query !== '', placeholderData: keepPreviousData });
  const hits = query ? found.data?.hits : undefined;
  return (
    <>
      <input
        type="search"
        aria-label={t('knowledge.searchPublished')}
        placeholder={t('knowledge.searchPublished')}
        maxLength={QUERY_LENGTH_MAX}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      <Late of={found} />
      {hits ? <Hits of={hits} open={(id) => go({ id })} /> : <List company={company} news={news} />}
      <p className="quiet" role="status">
        {hits?.length === 0 && t('knowledge.noHits')}
      </p>
    </>
  );
}

function List({ company, news, pending = false }: { company: string; news: boolean; pending?: boolean }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const languageName = useLanguageName();
  const read = useQuery(articlesQuery(company, news, pending));
  const title = t(news ? 'agentNews.title' : 'knowledge.articles');
  const columns: Column<Article>[] = [
    {
      id: 'title',
      title: t('knowledge.title'),
      by: (it) => it.properties?.title ?? '',
      cell: ({ articleId, properties }) => (
        <span className="token">
          <To id={articleId}>{properties?.title}</To>
          {properties?.news?.important && <b className="small"> · {t('agentNews.important')}</b>}
        </span>
      ),
    },
    { id: 'state', title: t('knowledge.stateColumn'), by: (it) => it.state, cell: (it) => <State of={it} /> },
    news
      ? {
          id: 'read',
          title: t('agentNews.receipts'),
          cell: ({ publishedVersion, readCount: count, unreadCount }) =>
            publishedVersion || count ? t('agentNews.readBy', { count, total: count + unreadCount }) : '–',
        }
      : {
          id: 'language',
          title: t('shell.language'),
          wide: true,
          cell: (it) => languageName(it.properties?.language ?? ''),
        },
    { id: 'author', title: t('knowledge.author'), wide: true, cell: (it) => it.authorName || '–' },
    {
      id: 'at',
      title: t('knowledge.saved'),
      wide: true,
      by: (it) => +it.savedAtMs,
      cell: (it) => dayTime(it.savedAtMs),
    },
  ];
  return (
    <section>
      {pending && (
        <div className="heading">
          <h2>{title}</h2>
          <ApproveAll of={read.data ?? []} />
        </div>
      )}
      <Late of={read} />
      {read.data?.length === 0 ? (
        <p className="quiet said">
          {t(pending ? 'knowledge.nonePending' : news ? 'agentNews.none' : 'knowledge.none')}
        </p>
      ) : (
        read.data && <DataTable label={title} columns={columns} rows={read.data} id={(it) => it.articleId} />
      )}
    </section>
  );
}
