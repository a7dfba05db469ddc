/** What the server's own settings provide: its address, mail and backups. */

import { queryOptions, useQuery } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';

const POLL_MS = 30_000;

export const installationQuery = queryOptions({
  queryKey: ['installation'],
  queryFn: ({ signal }) => body(api.GET('/v1/setup', { signal })),
  refetchInterval: unlessAbsent(POLL_MS),
});

/** Where customers reach the gateway, without a final slash. */
export const usePublicAddress = (): string =>
  useQuery(installationQuery).data?.publicAddress.replace(/\/$/, '') || location.origin;
