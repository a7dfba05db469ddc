/** Who looked at, listened to or changed what. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components, paths } from '../schema';

export type Audited = components['schemas']['trunkline.audit.v1.ActionAudited'];
type Asked = NonNullable<paths['/v1/audit']['get']['parameters']['query']>;
export type AuditFilter = Omit<Asked, 'pageSize' | 'pageToken'>;

const PAGE_SIZE = 200;
const QUIET_MS = 10_000;

export const auditQuery = (filter: AuditFilter) =>
  infiniteQueryOptions({
    queryKey: ['audit', filter],
    queryFn: ({ signal, pageParam }) => {
      const query = { ...filter, pageSize: PAGE_SIZE, pageToken: pageParam };
      return body(api.GET('/v1/audit', { params: { query }, signal }));
    },
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
  });

export const auditStateQuery = queryOptions({
  queryKey: ['audit state'],
  queryFn: ({ signal }) => body(api.GET('/v1/audit/state', { signal })),
  refetchInterval: unlessAbsent(QUIET_MS),
});
