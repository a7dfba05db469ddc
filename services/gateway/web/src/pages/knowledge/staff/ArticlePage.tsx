import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { decideArticle, isPending, overrideArticle, receiptsQuery } from '../../../api/knowledge/articles';
import { saveArticle, versionQuery, type Version } from '../../../api/knowledge/articles';
import type { Article } from '../../../api/knowledge/desk';
import { useNames } from '../../../api/names';
import { useMay } from '../../../app/session';
import { useFormats, useLanguageName, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { ArticleText } from '../ArticleText';
import { spanText, toggleArchived } from './draft';
import { State, To, useRefresh } from './parts';

/** A version of an article. One that waits for approval stands beside the published one. */
export function ArticlePage({ company, id, version }: { company: string; id: string; version: number }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const read = useQuery(versionQuery(company, id, version));
  const { article, versions = [], latestVersion } = read.data ?? {};
  const latest = article?.version === latestVersion;
  const undecided = latest && (article?.state === 'ARTICLE_STATE_REJECTED' || isPending(article));
  const comparedVersion = undecided ? article.publishedVersion : 0;
  const published = useQuery({ ...versionQuery(company, id, comparedVersion), enabled: comparedVersion > 0 });
  const news = article?.properties?.news;
  const writes = useMay('writeKnowledge');
  return (
    <>
      <To view={news && 'news'}>‹ {t(news ? 'agentNews.title' : 'knowledge.articles')}</To>
      <div className="heading">
        <h1 className="token">{article?.properties?.title ?? t('nav.knowledgeBase')}</h1>
        {read.data && article && (
          <div className="acts">
            {undecided && <Decisions of={article} />}
            {writes && (
              <To view="edit" id={id} version={latest ? undefined : String(version)} className="file">
                {t(latest ? 'knowledge.edit' : 'knowledge.startFrom')}
              </To>
            )}
            {writes && latest && <Archive of={article} body={read.data.body} />}
          </div>
        )}
      </div>
      <Late of={read.error || !comparedVersion ? read : published} />
      <div className="columns-2">
        {comparedVersion > 0 && published.data && <VersionText of={published.data} titled />}
        {read.data && <VersionText of={read.data} titled={comparedVersion > 0} />}
      </div>
      {article && news && latest && <Receipts of={article} />}
      {article && (
        <Rows
          title={t('knowledge.versions')}
          none=""
          rows={versions}
          id={(it) => String(it.version)}
          columns={[
            {
              id: 'version',
              title: t('knowledge.versionColumn'),
              cell: (it) => (
                <To id={id} version={it.version === latestVersion ? undefined : String(it.version)}>
                  {t('knowledge.version', { version: it.version })}
                </To>
              ),
            },
            { id: 'state', title: t('knowledge.stateColumn'), cell: (it) => <State of={it} /> },
            { id: 'author', title: t('knowledge.author'), wide: true, cell: (it) => it.authorName || '–' },
            { id: 'at', title: t('knowledge.saved'), wide: true, cell: (it) => dayTime(it.savedAtMs) },
            {
              id: 'reason',
              title: t('action.reason'),
              cell: (it) => <span className="token">{it.reason || '–'}</span>,
            },
          ]}
        />
      )}
    </>
  );
}

/** Everything that an approval of the version covers. */
export function VersionText({ of: { article, html }, titled }: { of: Version; titled: boolean }): ReactNode {
  const t = useText();
  const { dayTime, locale } = useFormats();
  const languageName = useLanguageName();
  const name = useNames(article?.companyId);
  if (!article?.properties) return null;
  const { title, language, keywords, publishAtMs, expiresAtMs, news } = article.properties;
  const facts = [
    [t('knowledge.title'), titled && title],
    [t('action.reason'), article.reason],
    [t('shell.language'), languageName(language)],
    [t('knowledge.keywords'), keywords],
    [t('knowledge.publishAt'), publishAtMs && dayTime(publishAtMs)],
    [t('knowledge.expiresAt'), expiresAtMs && dayTime(expiresAtMs)],
    [t('agentNews.audience'), news && (news.queueIds.map(name).join(', ') || t('agentNews.allAgents'))],
    [t('agentNews.within'), news && spanText(news.confirmWithinMs, locale)],
    [t('agentNews.important'), news?.important && t('agentNews.importantHelp')],
    [t('agentNews.confirmAgain'), news?.confirmAgain && t('agentNews.confirmAgainHelp')],
  ];
  return (
    <article className="article-version">
      <div className="heading">
        <h2>{t('knowledge.version', { version: article.version })}</h2>
        <State of={article} />
      </div>
      <dl className="small">
        {facts.map(([label, value]) =>
          value ? (
            <div key={`${label}`}>
              <dt className="quiet">{label}</dt>
              <dd>{value}</dd>
            </div>
          ) : null,
        )}
      </dl>
      <ArticleText html={html} language={language} />
    </article>
  );
}

function Decisions({ of }: { of: Article }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  const [approves, overrides] = [useMay('approve'), useMay('override')];
  const offered = { approve: approves, reject: approves && isPending(of), override: overrides && !approves };
  const send = (verb: string, reason: string) =>
    verb === 'override' ? overrideArticle(of, reason) : decideArticle(of, verb === 'approve', reason);
  return (['approve', 'reject', 'override'] as const)
    .filter((verb) => offered[verb])
    .map((verb) => (
      <Action
        // A newer version closes the dialog, so that no decision is about an unread text.
        key={verb + of.version}
        title={t(`approvals.${verb}`)}
        effect={t(verb === 'approve' ? 'knowledge.approveEffect' : `approvals.${verb}Effect`)}
        signed={verb !== 'approve'}
        main={verb === 'approve'}
        act={({ reason }) => send(verb, reason).then(refresh)}
      />
    ));
}

function Archive({ of, body }: { of: Article; body: string }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  const verb = of.properties?.archived ? 'restore' : 'archive';
  const save = { articleId: of.articleId, baseVersion: of.version, body };
  return (
    <Action
      title={t(`knowledge.${verb}`)}
      effect={t(`knowledge.${verb}Effect`)}
      signed={false}
      act={() => saveArticle(of.companyId, { ...save, properties: toggleArchived(of.properties ?? {}) }).then(refresh)}
    />
  );
}

function Receipts({ of }: { of: Article }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const supervises = useMay('supervise');
  const name = useNames(supervises ? '' : of.companyId);
  const read = useQuery({ ...receiptsQuery(of), enabled: supervises });
  if (!of.publishedVersion && !of.readCount) return null;
  const title = t('agentNews.readBy', { count: of.readCount, total: of.readCount + of.unreadCount });
  return (
    <>
      <Rows
        title={title}
        none={of.dueAtMs === '0' ? '' : t('agentNews.due', { overdue: false, at: dayTime(of.dueAtMs) })}
        rows={read.data ?? []}
        id={(it) => it.agentId}
        columns={[
          { id: 'agent', title: t('agentNews.agent'), cell: (it) => name(it.agentId) },
          {
            id: 'receipt',
            title: t('agentNews.receipts'),
            cell: ({ readAtMs, overdue, version }) =>
              readAtMs === '0' ? (
                <span className={overdue ? 'short' : 'quiet'}>{t('agentNews.missing', { overdue })}</span>
              ) : (
                `${dayTime(readAtMs)} · ${t('knowledge.version', { version })}`
              ),
          },
        ]}
      />
      <Late of={read} />
    </>
  );
}
