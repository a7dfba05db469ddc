import type { ReactNode } from 'react';

import { useText } from '../i18n/text';

export interface Named {
  id: string;
  name: string;
}

interface Props {
  title: string;
  of: Named[];
  value: string | undefined;
  pick: (id: string | undefined) => void;
}

/** One of several, or any. */
export function Choice({ title, of, value, pick }: Props): ReactNode {
  const t = useText();
  // What an address names may be gone, or not loaded yet.
  const all = !value || of.some((it) => it.id === value) ? of : [{ id: value, name: value }, ...of];
  if (all.length === 0) return null;
  return (
    <label>
      {title}
      <select value={value ?? ''} onChange={(event) => pick(event.target.value || undefined)}>
        <option value="">{t('calls.any')}</option>
        {all.map((it) => (
          <option key={it.id} value={it.id}>
            {it.name}
          </option>
        ))}
      </select>
    </label>
  );
}
