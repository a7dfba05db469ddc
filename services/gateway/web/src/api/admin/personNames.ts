import { useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { useText } from '../../i18n/text';
import { peopleQuery } from './access';

/** The author that a command gives where the system names no user. */
const NO_USER = 'unknown';

/** Looks up the name of a login, for administrators. An API key, a removed person or a typed name stays as it is. */
export function usePersonNames(): (login: string) => string {
  const t = useText();
  const { data, isPending } = useQuery({ ...peopleQuery, refetchInterval: false, staleTime: 60_000 });
  return useMemo(() => {
    const names = new Map([[NO_USER, t('audit.noUser')], ...(data ?? []).map((it) => [it.login, it.name] as const)]);
    return (login) => (isPending ? '…' : names.get(login) || login);
  }, [t, data, isPending]);
}
