import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { campaignsQuery } from '../../../api/campaigns/campaigns';
import type { DoNotCallList } from '../../../api/campaigns/doNotCall';
import { useNames } from '../../../api/names';
import { useSession } from '../../../app/session';
import { wordsOf } from '../../../format/ids';
import { useText } from '../../../i18n/text';

/** A do-not-call list with its name. `id` is `client`, `operator` or a campaign's. */
export interface Scope extends DoNotCallList {
  id: string;
  name: string;
}

/** The lists that the session may use, the default first. `campaign` leaves out the client's other campaigns. */
export function useScopes(company: string, campaign?: string): Scope[] {
  const t = useText();
  const session = useSession();
  const client = useNames(company)(company);
  const views = useQuery({ ...campaignsQuery(company), refetchInterval: false }).data?.campaigns ?? [];
  const named = (id: string, name: string) => ({ id, name: t('campaign.doNotCall.scope', { scope: id, name }) });
  const operator = session.scope === 'operator' && !session.limited ? [{ ...named('operator', ''), company: '' }] : [];
  if (!company) return operator;
  const campaigns = views
    .flatMap((it) => it.campaign ?? [])
    .filter((it) => !campaign || it.campaignId === campaign)
    .map(({ campaignId, title }) =>
      Object.assign(named(campaignId, title || wordsOf(campaignId)), { company, campaignId }),
    );
  return [{ ...named('client', client), company }, ...campaigns, ...operator];
}

/** Reads the lists and the verdicts on leads again. */
export function useRefresh(): () => Promise<void> {
  const queries = useQueryClient();
  return () => queries.invalidateQueries({ queryKey: ['lead'] });
}

export function ScopeChoice({ of, value, pick }: { of: Scope[]; value: Scope; pick: (it: Scope) => void }): ReactNode {
  const t = useText();
  return (
    <label>
      {t('campaign.doNotCall.appliesTo')}
      <select value={value.id} onChange={({ target }) => pick(of[target.selectedIndex] ?? value)}>
        {of.map((it) => (
          <option key={it.id} value={it.id}>
            {it.name}
          </option>
        ))}
      </select>
    </label>
  );
}
