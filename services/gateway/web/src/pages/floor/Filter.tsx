import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Named } from '../../parts/Choice';
import { useSiteNames } from './siteNames';

interface Props {
  /** Its name in the address. */
  name: 'site' | 'channel' | 'team' | 'skill' | 'state';
  label: string;
  /** The choice that filters nothing. */
  any: string;
  of: Named[];
}

/** One filter of the floor. It is left out where there is nothing to choose. */
export function Filter({ name, label, any, of }: Props): ReactNode {
  const value = useSearch({ from: '/operator/floor', select: (search) => search[name] });
  const navigate = useNavigate({ from: '/floor' });
  const nameOf = useSiteNames();
  if (!value && of.length < 2) return null;
  const choose = (id: string) =>
    void navigate({ search: (old) => ({ ...old, [name]: id || undefined }), replace: true, resetScroll: false });
  return (
    <select
      aria-label={label}
      className={value ? 'chosen' : ''}
      value={value ?? ''}
      onChange={(event) => choose(event.target.value)}
    >
      <option value="">{any}</option>
      {value && !of.some((it) => it.id === value) && <option value={value}>{nameOf(value)}</option>}
      {of.map((it) => (
        <option key={it.id} value={it.id}>
          {it.name}
        </option>
      ))}
    </select>
  );
}
