import { useQuery } from '@tanstack/react-query';

import { definitionsQuery } from '../../../api/admin/configuration';
import { namesQuery } from '../../../api/names';
import { matcher, sortedByName } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { useClient } from '../../client';
import { may, useSession } from '../../session';
import { useEachClient, type Client } from '../../useEachClient';
import { addressOf } from '../places';
import { useSetupIndex } from '../setupIndex';
import type { Section } from './hits';
import { failureOf } from './usePagedSection';

/** Staff get all names with one request. */
const OPERATOR = [{ companyId: '', companyName: '' }] as Client[];

/** Agents and set-up items, whose names the browser has. */
export function useNameSections(query: string, clients: Client[]): Section[] {
  const t = useText();
  const [who, client, setup] = [useSession(), useClient(), useSetupIndex()];
  const owners = !query || !may(who, 'contacts') ? [] : who.scope === 'operator' ? OPERATOR : clients;
  const names = useEachClient(namesQuery, owners);
  const configures = query !== '' && may(who, 'configure');
  // The set-up's index makes the request.
  const { error, refetch } = useQuery({ ...definitionsQuery, enabled: false });
  const matches = matcher(query);
  const supervises = may(who, 'supervise');
  const agents = names.results.flatMap(({ companyId, companyName, data }) =>
    data.names
      .filter((it) => it.id.startsWith('agt_') && !it.removed && matches(it.name))
      .map(({ id: agent, name }) => ({
        id: `agents-${companyId}-${agent}`,
        title: name,
        detail: t(supervises ? 'nav.floor' : 'nav.contacts'),
        client: companyName,
        address: supervises
          ? addressOf('/floor', undefined, { agent })
          : addressOf('/$company/calls', companyId || client, { agent }),
      })),
  );
  return [
    {
      kind: 'agents',
      hits: sortedByName(agents, (it) => it.title),
      pending: names.pending,
      failure: failureOf(names, owners.length),
    },
    {
      kind: 'setup',
      hits: (configures && setup?.find(matches)) || [],
      pending: configures && !setup && !error,
      failure: configures && error ? { error, clients: [], retry: () => void refetch() } : undefined,
    },
  ];
}
