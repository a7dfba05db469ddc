/** The articles and news of an agent's companies. A cluster need not run channels, so no request is retried. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { absent, notInstalled } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
type Search = Schemas['trunkline.channels.v1.SearchDeskArticlesRequest'];
export type Article = Schemas['trunkline.channels.v1.ArticleView'];
export type Hit = Schemas['trunkline.channels.v1.ArticleHit'];
export type ArticleUse = 'OPENED' | 'HELPFUL' | 'UNHELPFUL';

export const NEWS_KEY = 'desk news';
export const PAGE_SIZE = 500;
const POLL_MS = { news: 15_000, companies: 60_000, unsupported: 300_000 };

const unsupported = (error: unknown) => absent(error) || notInstalled(error);

const polled = (ms: number) => ({
  retry: false,
  refetchInterval: ({ state }: { state: { error: unknown } }) => (unsupported(state.error) ? POLL_MS.unsupported : ms),
});

export async function allPages<P extends { nextPageToken: string }>(read: (token: string) => Promise<P>): Promise<P[]> {
  const pages = [await read('')];
  for (let token; (token = pages.at(-1)?.nextPageToken);) pages.push(await read(token));
  return pages;
}

const listArticles = (agent_id: string, query: { companyId?: string; pageSize: number; pageToken?: string }) =>
  body(api.GET('/v1/agents/{agent_id}/articles', { params: { path: { agent_id }, query } }));

export const companiesQuery = (agentId: string) =>
  queryOptions({
    queryKey: ['desk articles', agentId],
    queryFn: async () => (await listArticles(agentId, { pageSize: 1 })).companyIds,
    staleTime: POLL_MS.companies,
    ...polled(POLL_MS.companies),
  });

export const deskArticlesQuery = (agentId: string, companyId: string) =>
  queryOptions({
    queryKey: ['desk articles', agentId, companyId],
    queryFn: async () => {
      const pages = await allPages((pageToken) => listArticles(agentId, { companyId, pageSize: PAGE_SIZE, pageToken }));
      return pages.flatMap((it) => it.articles);
    },
    retry: false,
  });

export const newsQuery = (agent_id: string, which: 'unread' | 'all') =>
  queryOptions({
    queryKey: [NEWS_KEY, agent_id, which],
    queryFn: async ({ signal }) => {
      const params = { path: { agent_id }, query: { unread: which === 'unread', pageSize: PAGE_SIZE } };
      return (await body(api.GET('/v1/agents/{agent_id}/news', { params, signal }))).news;
    },
    refetchIntervalInBackground: which === 'unread',
    ...polled(POLL_MS.news),
  });

/** An open text is never replaced in the background: a receipt is for the version that the agent has read. */
export const deskArticleQuery = (agent_id: string, article_id: string, readerId: string) =>
  queryOptions({
    queryKey: ['desk article', agent_id, article_id, readerId],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/agents/{agent_id}/articles/{article_id}', { params: { path: { agent_id, article_id } }, signal }),
      ),
    retry: false,
    staleTime: Infinity,
    gcTime: 0,
  });

export const searchDesk = async (agent_id: string, search: Search, signal?: AbortSignal) => {
  const request = { params: { path: { agent_id } }, body: search, signal };
  return (await body(api.POST('/v1/agents/{agent_id}/articles:search', request))).hits;
};

export const recordUse = (agent_id: string, article_id: string, use: ArticleUse, contactId: string) =>
  body(
    api.POST('/v1/agents/{agent_id}/articles/{article_id}:use', {
      params: { path: { agent_id, article_id } },
      body: { kind: `ARTICLE_USE_${use}`, contactId },
    }),
  );

export const confirmNews = (agent_id: string, { articleId: article_id, version }: Article) =>
  body(
    api.POST('/v1/agents/{agent_id}/news/{article_id}:confirm', {
      params: { path: { agent_id, article_id } },
      body: { version },
    }),
  );
