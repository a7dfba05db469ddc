/** What the server's own settings provide: its address, mail and backups. */

import { queryOptions, useQuery } from '@tanstack/react-query';

import { fetchSigned } from '../client';
import { Problem, unlessAbsent } from '../problem';

const POLL_MS = 30_000;

export const installationQuery = queryOptions({
  queryKey: ['installation'],
  queryFn: async ({ signal }) => {
    const response = await fetchSigned(new Request('/v1/setup', { signal }));
    if (!response.ok) throw await Problem.of(response);
    return (await response.json()) as {
      publicAddress: string;
      mailConfigured: boolean;
      backupConfigured: boolean;
      backedUpAtMs: string;
    };
  },
  refetchInterval: unlessAbsent(POLL_MS),
});

/** Where customers reach the gateway, without a final slash. */
export const usePublicAddress = (): string =>
  useQuery(installationQuery).data?.publicAddress.replace(/\/$/, '') || location.origin;
