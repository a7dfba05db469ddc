import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { caseOwnersQuery } from '../../api/desk/cases';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';

/** The search finds the others. */
const SHOWN_COUNT_MAX = 8;

/** The choice of a case's owner, as the field `owner`. */
export function OwnerFields({ agentId, threadId }: { agentId: string; threadId: string }): ReactNode {
  const t = useText();
  const [query, setQuery] = useState('');
  const read = useQuery({
    ...caseOwnersQuery(agentId, threadId, query.trim(), SHOWN_COUNT_MAX),
    placeholderData: keepPreviousData,
  });
  const colleagues = read.data?.owners.filter((it) => it.agentId !== agentId);
  const owners = [
    { agentId, name: t('case.me') },
    { agentId: '', name: t('case.owner', { owner: 'none', name: '' }) },
    ...(colleagues ?? []),
  ];
  return (
    <>
      <label>
        {t('case.findOwner')}
        <input type="search" autoComplete="off" value={query} onChange={({ target }) => setQuery(target.value)} />
      </label>
      {/* None is chosen at first, so that Enter in the search assigns nothing. */}
      <fieldset className="case-choices" aria-label={t('case.ownerLabel')}>
        {owners.map((it) => (
          <label key={it.agentId} className="choice">
            <input type="radio" name="owner" value={it.agentId} required />
            {it.name}
          </label>
        ))}
      </fieldset>
      {read.data?.nextPageToken && <p className="small quiet">{t('transfer.more')}</p>}
      {query && colleagues?.length === 0 && <p className="small quiet">{t('case.noColleague')}</p>}
      <Late of={read} />
    </>
  );
}
