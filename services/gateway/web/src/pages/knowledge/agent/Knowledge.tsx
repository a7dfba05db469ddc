import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { companiesQuery, deskArticlesQuery, newsQuery } from '../../../api/knowledge/desk';
import { useNames } from '../../../api/names';
import { Missing } from '../../../app/routes/Missing';
import { useSession } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { sortedByName } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { DeskArticle } from './DeskArticle';
import { DeskSearch, TitleList } from './DeskSearch';

/** The articles of an agent's companies, and the agent's news. */
export function Knowledge(): ReactNode {
  const { agentId } = useSession();
  return agentId ? <AgentKnowledge agentId={agentId} /> : <Missing />;
}

function AgentKnowledge({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const name = useNames();
  useTitle(t('nav.knowledge'));
  const { of, id, client } = useSearch({ from: '/knowledge' });
  const navigate = useNavigate({ from: '/knowledge' });
  const read = useQuery(companiesQuery(agentId));
  const companies = sortedByName(read.data ?? [], name);
  const companyId = companies.find((it) => it === (of ?? client)) ?? companies[0] ?? '';
  const articles = useQuery({ ...deskArticlesQuery(agentId, companyId), enabled: companyId !== '' });
  const news = useQuery(newsQuery(agentId, 'all'));
  const open = (articleId: string) => void navigate({ search: { of, id: articleId || undefined } });
  return (
    <main id="main" className="page knowledge">
      <h1>{t('nav.knowledge')}</h1>
      <Late of={[articles, news].find((it) => it.error) ?? read} />
      <div className="knowledge-columns">
        <section className="knowledge-finder" aria-label={t('knowledge.articles')}>
          <h2>{t('knowledge.articles')}</h2>
          {read.data?.length === 0 && <p className="quiet">{t('knowledge.none')}</p>}
          {companyId && (
            <>
              <select
                aria-label={t('shell.client')}
                value={companyId}
                onChange={({ target }) => void navigate({ search: { of: target.value } })}
              >
                {companies.map((it) => (
                  <option key={it} value={it}>
                    {name(it)}
                  </option>
                ))}
              </select>
              <DeskSearch key={companyId} scope={{ agentId, companyId }} open={open}>
                <TitleList of={articles.data ?? []} open={open} />
              </DeskSearch>
            </>
          )}
        </section>
        {id ? (
          <div className="knowledge-reading">
            <button type="button" className="link" onClick={() => open('')}>
              {t('knowledge.back')}
            </button>
            <DeskArticle key={id} agentId={agentId} articleId={id} />
          </div>
        ) : (
          <section aria-label={t('agentNews.title')}>
            <h2>{t('agentNews.title')}</h2>
            {news.data?.length === 0 && <p className="quiet">{t('agentNews.none')}</p>}
            <TitleList of={news.data ?? []} open={open} name={name} />
          </section>
        )}
      </div>
    </main>
  );
}
