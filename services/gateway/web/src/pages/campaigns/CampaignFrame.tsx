import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { campaignsQuery } from '../../api/campaigns/campaigns';
import type { CampaignPath } from '../../api/campaigns/lists';
import { may, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { wordsOf } from '../../format/ids';
import { useText } from '../../i18n/text';

const TABS = [
  ['/$company/campaigns/$campaign', 'campaign.pacing.tab', 'campaigns'],
  ['/$company/campaigns/$campaign/lists', 'campaign.lists.title', 'campaigns'],
  ['/$company/campaigns/$campaign/callbacks', 'campaign.callbacks.title', 'leads'],
  ['/$company/campaigns/$campaign/compliance', 'campaign.compliance.title', 'campaigns'],
  ['/$company/campaigns/$campaign/settings', 'campaign.settings', 'configureCampaign'],
] as const;

export function useCampaignPath(): CampaignPath {
  const { company = '', campaign = '' } = useParams({ strict: false });
  return { company_id: company, campaign_id: campaign };
}

export function CampaignTabs(): ReactNode {
  const t = useText();
  const who = useSession();
  const { company_id: company, campaign_id: campaign } = useCampaignPath();
  return (
    <nav className="page-tabs" aria-label={t('origin.campaign')}>
      {TABS.filter(([, , feature]) => may(who, feature)).map(([to, name]) => (
        <Link key={to} to={to} params={{ company, campaign }} activeOptions={{ exact: true, includeSearch: false }}>
          {t(name)}
        </Link>
      ))}
    </nav>
  );
}

interface Props {
  title: string;
  /** The heading, where it says more than the title. */
  headline?: string | undefined;
  acts?: ReactNode;
  children: ReactNode;
}

/** A page below a campaign's own. */
export function CampaignFrame({ title, headline, acts, children }: Props): ReactNode {
  const t = useText();
  const { company_id: company, campaign_id: campaign } = useCampaignPath();
  const all = useQuery({ ...campaignsQuery(company), refetchInterval: false }).data?.campaigns;
  const name = all?.find((it) => it.campaign?.campaignId === campaign)?.campaign?.title || wordsOf(campaign);
  useTitle(`${title} · ${name}`);
  return (
    <main id="main" className="page campaign">
      <div className="heading">
        <p className="small">
          <Link to="/$company/campaigns" params={{ company }} activeOptions={{ exact: true }}>
            {t('nav.campaigns')}
          </Link>
          {' / '}
          <Link to="/$company/campaigns/$campaign" params={{ company, campaign }} activeOptions={{ exact: true }}>
            {name}
          </Link>
        </p>
        <div className="acts">{acts}</div>
      </div>
      <h1>{headline ?? title}</h1>
      <CampaignTabs />
      {children}
    </main>
  );
}
