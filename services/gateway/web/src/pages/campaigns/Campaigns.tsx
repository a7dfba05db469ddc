import './campaigns.css';

import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { campaignsQuery, type CampaignStatus, type CampaignView } from '../../api/campaigns/campaigns';
import { useNames } from '../../api/names';
import { useClient } from '../../app/client';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { sortedByName } from '../../format/text';
import { wordsOf } from '../../format/ids';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { WithFindNumber } from './FindNumber';
import { constraintOf, needsAttention, useCampaignWords, wordOf } from './words';

/** The campaigns of one client, or of all clients. */
export function Campaigns(): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  const company = useClient();
  const { list } = useSearch({ strict: false });
  const name = useNames(company);
  const [leads, configures] = [useMay('leads'), useMay('configure')];
  const read = useQuery(campaignsQuery(company));
  useTitle(t('nav.campaigns'));
  const count = (id: string, of: (status: CampaignStatus) => string): Column<CampaignView> => ({
    id,
    title: t('campaign.column', { column: id }),
    figure: true,
    wide: true,
    cell: ({ status }) => (status ? number(of(status)) : '–'),
  });
  const columns: Column<CampaignView>[] = [
    {
      id: 'campaign',
      title: t('campaign.column', { column: 'campaign' }),
      cell: ({ companyId, campaign }) => (
        <Link to="/$company/campaigns/$campaign" params={{ company: companyId, campaign: campaign?.campaignId ?? '' }}>
          {campaign?.title || wordsOf(campaign?.campaignId ?? '')}
        </Link>
      ),
    },
    ...(company ? [] : [{ id: 'client', title: t('column.client'), cell: (it: CampaignView) => name(it.companyId) }]),
    {
      id: 'mode',
      title: t('campaign.column', { column: 'mode' }),
      wide: true,
      cell: (it) => word('mode', wordOf(it.campaign?.mode ?? '')),
    },
    {
      id: 'now',
      title: t('campaign.now'),
      cell: ({ status }) =>
        status && (
          <span className={needsAttention(status) ? 'outcome lost' : 'outcome'}>
            {word('constraint', constraintOf(status))}
          </span>
        ),
    },
    count('talking', (it) => it.talkingCount),
    count('connected', (it) => it.connectedCount),
    count('abandoned', (it) => it.abandonedCount),
  ];
  const page = (
    <main id="main" className="page campaign">
      <div className="heading">
        <h1>{t('nav.campaigns')}</h1>
        {configures && (
          <Link to="/setup/campaigns" search={{ client: company || undefined }}>
            {t('campaign.settings')}
          </Link>
        )}
      </div>
      <Late of={read} />
      {read.data?.campaigns.length === 0 && <p className="lead quiet">{t('campaign.none')}</p>}
      {read.data && read.data.campaigns.length > 0 && (
        <DataTable
          label={t('nav.campaigns')}
          columns={columns}
          rows={sortedByName(read.data.campaigns, (it) => `${name(it.companyId)} ${it.campaign?.title}`)}
          id={(it) => `${it.companyId} ${it.campaign?.campaignId}`}
        />
      )}
    </main>
  );
  // Bookmarks of a do-not-call list have this page's address.
  if (list && leads) return <Navigate to="/do-not-call" search={{ client: company || undefined, list }} replace />;
  return leads ? <WithFindNumber company={company}>{page}</WithFindNumber> : page;
}
