/** The names that the operator gave to agents, queues, companies, skills and wrap-up codes. */

import { queryOptions, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { compareNames } from '../format/text';
import { useText } from '../i18n/text';
import { session } from '../session/key';
import { api, body } from './client';
import { sessionQuery } from './session';

const STALE_MS = 60_000;

/** The names that one company may see; the operator's when `company` is empty. `names` can be chosen, and `known` looked up. */
export const namesQuery = (company = '') =>
  queryOptions({
    queryKey: ['names', company],
    queryFn: async ({ client, signal }) => {
      const { limited, agentId } = client.getQueryData(sessionQuery(session.now()).queryKey) ?? {};
      const list = (query = {}) => body(api.GET('/v1/names', { params: { query }, signal }));
      const [listed, own] = await Promise.all([
        company
          ? body(api.GET('/v1/companies/{company_id}/names', { params: { path: { company_id: company } }, signal }))
          : list(),
        // The desk of a limited supervisor has the colleagues and the work of any agent, also outside the scope.
        limited && agentId && !company ? list({ agentId }) : undefined,
      ]);
      const wrapUpCodes = listed.wrapUpCodes.concat(own?.wrapUpCodes ?? []);
      return { ...listed, wrapUpCodes, known: own?.names.concat(listed.names) ?? listed.names, limited };
    },
    staleTime: STALE_MS,
    refetchInterval: STALE_MS,
  });

/** Ids that have caused a new request already. A client learns an agent's name only with that agent's first contact. */
const requested = new Set<string>();

/** Thousands of names are indexed once, however many components look them up. */
const indexes = new WeakMap<object, Map<string, string>>();

function indexOf(names: { id: string; name: string }[]): Map<string, string> {
  const index = indexes.get(names) ?? new Map(names.map((it) => [it.id, it.name]));
  indexes.set(names, index);
  return index;
}

/** Looks up the name of an id: “…” until the server has answered, and the id unchanged when it has no name. */
export function useNames(company = ''): (id: string) => string {
  const t = useText();
  const { data, isPending, refetch } = useQuery(namesQuery(company));
  return useMemo(() => {
    const names = indexOf(data?.known ?? []);
    return (id) => {
      const name = names.get(id);
      if (name || !id) return name ?? '';
      // The pseudonyms that a client sees where the operator hides its agents.
      const number = /^agt_no-(\d+)$/.exec(id)?.[1];
      if (number) return t('name.numberedAgent', { number });
      if (id === 'agt_other') return t('name.otherAgent');
      if (data && !requested.has(id)) {
        requested.add(id);
        setTimeout(() => void refetch({ cancelRefetch: false }));
      }
      // A contact of the scope is shown whole, also with its agents of other teams.
      if (data?.limited && id.startsWith('agt_')) return t('name.otherAgent');
      return isPending ? '…' : id;
    };
  }, [t, data, isPending, refetch]);
}

/** Looks up what a company's wrap-up code means; the code itself when it has no meaning. */
export function useResultNames(company: string): (code: string) => string {
  const { data } = useQuery(namesQuery(company));
  return useMemo(() => {
    const meanings = new Map(data?.wrapUpCodes.map((it) => [it.code, it.meaning]));
    return (code) => meanings.get(code) || code;
  }, [data]);
}

/** The agents, queues, teams, skills or calendars of a company to choose from, by name. Removed ones still have a past. */
export function useNamed(
  company: string,
  prefix: 'agt' | 'que' | 'tem' | 'skl' | 'cal',
): { id: string; name: string; removed: boolean; companyId: string }[] {
  const { data } = useQuery(namesQuery(company));
  return useMemo(
    () =>
      (data?.names ?? [])
        .filter((it) => it.id.startsWith(`${prefix}_`))
        .toSorted((one, other) => Number(one.removed) - Number(other.removed) || compareNames(one.name, other.name)),
    [data, prefix],
  );
}
