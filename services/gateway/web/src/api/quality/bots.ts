/** The results of a month's calls with a voice bot. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import { QUALITY } from './evaluations';

export type BotFigures = components['schemas']['trunkline.quality.v1.BotFigures'];

const BOTS = '/v1/companies/{company_id}/bots';

export const botReportQuery = (company_id: string, month: string) =>
  queryOptions({
    queryKey: [QUALITY, 'bots', company_id, month],
    queryFn: ({ signal }) => body(api.GET(BOTS, { params: { path: { company_id }, query: { month } }, signal })),
  });

/** An empty `result` or `flowId` selects all. */
export const botCallsQuery = (company_id: string, query: { month: string; result: string; flowId: string }) =>
  infiniteQueryOptions({
    queryKey: [QUALITY, 'botCalls', company_id, query],
    queryFn: ({ signal, pageParam: pageToken }) =>
      body(
        api.GET(`${BOTS}/calls`, {
          params: { path: { company_id }, query: { ...query, pageSize: 50, pageToken } },
          signal,
        }),
      ),
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
  });
