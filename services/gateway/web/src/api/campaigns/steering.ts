/** Which leads of a campaign are dialled next: the settings of its lists, recycling, and callbacks. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import type { CampaignPath } from './lists';

type Schemas = components['schemas'];
export type Supply = Schemas['trunkline.dialler.v1.GetLeadSupplyResponse'];
export type ListSupply = Schemas['trunkline.dialler.v1.ListSupply'];
export type ZoneSupply = Schemas['trunkline.dialler.v1.ZoneSupply'];
export type ListSettings = Schemas['trunkline.dialler.v1.ConfigureListRequest'];
export type LeadCondition = Schemas['trunkline.campaigns.v1.LeadCondition'];
export type Recycling = Required<Schemas['trunkline.dialler.v1.Recycling']>;
export type RecyclingCounts = Schemas['trunkline.dialler.v1.RecyclingCounts'];
export type LeadCallback = Schemas['trunkline.dialler.v1.LeadCallback'];
export type ListPath = CampaignPath & { list_id: string };

const CAMPAIGN = '/v1/companies/{company_id}/campaigns/{campaign_id}';
const LIST = `${CAMPAIGN}/lists/{list_id}`;
const SORTING_MS = 1000;
const RUNNING_MS = 5000;

export const supplyQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'supply'],
    queryFn: ({ signal }) => body(api.GET(`${CAMPAIGN}/supply`, { params: { path }, signal })),
    refetchInterval: ({ state }) => (state.data?.lists.some((it) => it.state === 'sorting') ? SORTING_MS : RUNNING_MS),
  });

export const configureList = (path: ListPath, settings: ListSettings) =>
  body(api.POST(`${LIST}/settings`, { params: { path }, body: settings }));

export const previewRecycling = (
  path: ListPath,
  recycling: Recycling | undefined,
  pageToken: string,
  signal: AbortSignal,
) => body(api.POST(`${LIST}/recycle/preview`, { params: { path }, body: { recycling, pageToken }, signal }));

export const recycleLeads = (path: ListPath, recycling: Recycling, pageToken: string) =>
  body(api.POST(`${LIST}/recycle`, { params: { path }, body: { recycling, pageToken } }));

export const undoRecycling = (path: ListPath, sinceMs: string, pageToken: string) =>
  body(api.POST(`${LIST}/recycle/undo`, { params: { path }, body: { sinceMs, pageToken } }));

export const leadCallbacksQuery = (path: CampaignPath, pageSize: number) =>
  infiniteQueryOptions({
    queryKey: ['campaign', path, 'callbacks', pageSize],
    queryFn: ({ pageParam: pageToken, signal }) =>
      body(api.GET(`${CAMPAIGN}/callbacks`, { params: { path, query: { pageSize, pageToken } }, signal })),
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
    // A refresh asks for every loaded page.
    refetchInterval: ({ state }) => RUNNING_MS * (state.data?.pages.length ?? 1),
  });
