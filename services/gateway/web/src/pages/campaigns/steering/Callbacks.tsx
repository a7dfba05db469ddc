import '../campaigns.css';

import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { leadCallbacksQuery, type LeadCallback } from '../../../api/campaigns/steering';
import { useNames } from '../../../api/names';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { CampaignFrame, useCampaignPath } from '../CampaignFrame';
import { localTime } from './localTime';

const NEXT_COUNT = 5;
const PAGE_SIZE = 50;

/** All callbacks that agents have agreed with a campaign's leads. */
export function Callbacks(): ReactNode {
  const title = useText()('campaign.callbacks.title');
  return (
    <CampaignFrame title={title}>
      <CallbackTable label={title} paged />
    </CampaignFrame>
  );
}

/** The earliest of `count` callbacks. */
export function NextCallbacks({ count }: { count: number }): ReactNode {
  const t = useText();
  const { company_id: company, campaign_id: campaign } = useCampaignPath();
  return (
    <section>
      <div className="heading">
        <h2>{t('campaign.callbacks.next')}</h2>
        {count > 0 && (
          <Link to="/$company/campaigns/$campaign/callbacks" params={{ company, campaign }}>
            {t('campaign.callbacks.all', { count })}
          </Link>
        )}
      </div>
      <CallbackTable label={t('campaign.callbacks.next')} />
    </section>
  );
}

function CallbackTable({ label, paged = false }: { label: string; paged?: boolean }): ReactNode {
  const t = useText();
  const { locale, zone, city } = useFormats();
  const path = useCampaignPath();
  const name = useNames(useMay('supervise') ? '' : path.company_id);
  const read = useInfiniteQuery(leadCallbacksQuery(path, paged ? PAGE_SIZE : NEXT_COUNT));
  const rows = read.data?.pages.flatMap((it) => it.callbacks) ?? [];
  const time = (atMs: string, where = zone) => localTime(atMs, read.dataUpdatedAt, where, locale);
  const heading = (id: string) => ({ id, title: t('campaign.callbacks.column', { id }) });
  const columns: Column<LeadCallback>[] = [
    { ...heading('lead'), cell: (it) => <span className="token">{it.name}</span> },
    {
      ...heading('local'),
      cell: ({ timeZones, dueAtMs }) =>
        timeZones.length === 0
          ? '–'
          : timeZones.map((it) => (
              <p key={it}>
                <b>{time(dueAtMs, it)}</b> {city(it)}
              </p>
            )),
    },
    { ...heading('yours'), cell: (it) => <span className="quiet">{time(it.dueAtMs)}</span> },
    { ...heading('agent'), cell: (it) => name(it.agentId) || t('campaign.callbacks.anyAgent') },
  ];
  if (paged) columns.push({ ...heading('kept'), wide: true, cell: (it) => (it.agentId ? time(it.keptUntilMs) : '–') });
  return (
    <>
      <Late of={read} />
      {rows.length > 0 && (
        <DataTable label={label} columns={columns} rows={rows} id={(it) => `${it.leadId} ${it.dueAtMs}`} />
      )}
      {read.data && rows.length === 0 && <p className="quiet">{t('campaign.callbacks.none')}</p>}
      {paged && read.hasNextPage && (
        <button type="button" className="foot" onClick={() => void read.fetchNextPage()}>
          {t('campaign.more')}
        </button>
      )}
    </>
  );
}
