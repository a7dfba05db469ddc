/** The lengths of an agent's lists of cases. The navigation shows them on every page. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { absent, notInstalled } from '../problem';
import type { components } from '../schema';

export type CaseCount = components['schemas']['trunkline.channels.v1.CaseCount'];

/** The keys of the lists and of their counts begin with this. */
export const CASE_LISTS_KEY = 'case lists';
/** The server stops counting here. */
const COUNT_MAX = 100;
const REFRESH_MS = 30_000;

export const caseCountsQuery = (agent_id: string) =>
  queryOptions({
    queryKey: [CASE_LISTS_KEY, agent_id, 'counts'],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/agents/{agent_id}/caseCounts', { params: { path: { agent_id } }, signal })),
    retry: false,
    refetchInterval: ({ state: { error } }) => !absent(error) && !notInstalled(error) && REFRESH_MS,
  });

export const countText = (count: number): string => (count < COUNT_MAX ? String(count) : `${COUNT_MAX - 1}+`);

/** Whether the threads of a list need an agent now. */
export const isUrgent = ({ list }: Pick<CaseCount, 'list'>): boolean =>
  list === 'CASE_LIST_OVERDUE' || list === 'CASE_LIST_UNDELIVERED';
