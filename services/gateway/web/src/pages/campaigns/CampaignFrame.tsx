import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { campaignsQuery } from '../../api/campaigns/campaigns';
import type { CampaignPath } from '../../api/campaigns/lists';
import { useTitle } from '../../app/title';
import { useText } from '../../i18n/text';

export function useCampaignPath(): CampaignPath {
  const { company = '', campaign = '' } = useParams({ strict: false });
  return { company_id: company, campaign_id: campaign };
}

/** A page below a campaign's own. */
export function CampaignFrame({ title, children }: { title: string; children: ReactNode }): ReactNode {
  const t = useText();
  const { company_id: company, campaign_id: campaign } = useCampaignPath();
  const all = useQuery({ ...campaignsQuery(company), refetchInterval: false }).data?.campaigns;
  const name = all?.find((it) => it.campaign?.campaignId === campaign)?.campaign?.title || campaign;
  useTitle(`${title} · ${name}`);
  return (
    <main id="main" className="page campaign">
      <p className="small">
        <Link to="/$company/campaigns" params={{ company }} activeOptions={{ exact: true }}>
          {t('nav.campaigns')}
        </Link>
        {' / '}
        <Link to="/$company/campaigns/$campaign" params={{ company, campaign }} activeOptions={{ exact: true }}>
          {name}
        </Link>
      </p>
      <h1>{title}</h1>
      {children}
    </main>
  );
}
