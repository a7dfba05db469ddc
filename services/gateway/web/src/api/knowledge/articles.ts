/** A company's articles and news, as staff and clients manage them. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import { allPages, PAGE_SIZE, type Article } from './desk';

type Schemas = components['schemas'];
type Stored = Schemas['trunkline.threads.v1.ArticleProperties'];
/** The generated type lacks the distinction between an optional field and a plain one. */
export type Properties = Partial<Stored>;
export type Version = Schemas['trunkline.channels.v1.GetArticleResponse'];
export type Imported = Schemas['trunkline.channels.v1.ImportArticleResponse'];
type Save = Omit<Schemas['trunkline.channels.v1.SaveArticleRequest'], 'properties'> & { properties: Properties };

/** The keys of these queries begin with it. */
export const KNOWLEDGE = { queryKey: ['knowledge'] };
const ARTICLES = '/v1/companies/{company_id}/articles';

const of = (company_id: string) => ({ path: { company_id } });
const pathOf = (it: Article) => ({ path: { company_id: it.companyId, article_id: it.articleId } });
const query = <T>(key: unknown[], queryFn: () => Promise<T>) =>
  queryOptions({ queryKey: [...KNOWLEDGE.queryKey, ...key], queryFn });

export const isPending = (it: Article | undefined): it is Article => it?.state === 'ARTICLE_STATE_PENDING';

export const summaryQuery = (company: string) =>
  query(['summary', company], () => body(api.GET(ARTICLES, { params: { ...of(company), query: { pageSize: 1 } } })));

export const articlesQuery = (company: string, news: boolean, pending: boolean) =>
  query(['list', company, news, pending], async () => {
    const filter = { news, pageSize: PAGE_SIZE, state: pending ? ('ARTICLE_STATE_PENDING' as const) : undefined };
    const pages = await allPages((pageToken) =>
      body(api.GET(ARTICLES, { params: { ...of(company), query: { ...filter, pageToken } } })),
    );
    return pages.flatMap((it) => it.articles);
  });

/** Version 0 is the latest. */
export const versionQuery = (company_id: string, article_id: string, version = 0) =>
  query(['version', company_id, article_id, version], () =>
    body(api.GET(`${ARTICLES}/{article_id}`, { params: { path: { company_id, article_id }, query: { version } } })),
  );

export const searchQuery = (company: string, text: string) =>
  query(['search', company, text], () =>
    body(api.POST(`${ARTICLES}:search`, { params: of(company), body: { query: text } })),
  );

export const previewQuery = (company: string, text: string) =>
  query(['preview', company, text], () =>
    body(api.POST(`${ARTICLES}:preview`, { params: of(company), body: { body: text } })),
  );

export const receiptsQuery = (news: Article) =>
  query(['receipts', news.companyId, news.articleId], async () => {
    const pages = await allPages((pageToken) => {
      const params = { ...pathOf(news), query: { pageSize: PAGE_SIZE, pageToken } };
      return body(api.GET(`${ARTICLES}/{article_id}/receipts`, { params }));
    });
    return pages.flatMap((it) => it.receipts).toSorted((one, other) => Number(other.overdue) - Number(one.overdue));
  });

export const usageQuery = (company: string, period: { firstDate?: string; lastDate?: string }) =>
  query(['usage', company, period], () =>
    body(api.GET('/v1/companies/{company_id}/knowledge-usage', { params: { ...of(company), query: period } })),
  );

export const saveArticle = async (company: string, save: Save) =>
  (await body(api.POST(ARTICLES, { params: of(company), body: { ...save, properties: save.properties as Stored } })))
    .article;

export const importArticle = (company: string, file: Schemas['trunkline.channels.v1.ImportArticleRequest']) =>
  body(api.POST(`${ARTICLES}:import`, { params: of(company), body: file }));

export const decideArticle = (it: Article, approved: boolean, reason = '') =>
  body(
    api.POST(`${ARTICLES}/{article_id}:decide`, {
      params: pathOf(it),
      body: { version: it.version, approved, reason },
    }),
  );

export const overrideArticle = (it: Article, reason: string) =>
  body(api.POST(`${ARTICLES}/{article_id}:override`, { params: pathOf(it), body: { version: it.version, reason } }));
