import './campaigns.css';
import './steering/steering.css';

import { useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import { useEffect, type ReactNode } from 'react';

import { statusQuery } from '../../api/campaigns/campaigns';
import { listsQuery } from '../../api/campaigns/lists';
import { supplyQuery, type Supply } from '../../api/campaigns/steering';
import { useMay } from '../../app/session';
import { wordsOf } from '../../format/ids';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { CampaignFrame, useCampaignPath } from './CampaignFrame';
import { CampaignSwitch } from './CampaignSwitch';
import { DoNotCallSummary } from './doNotCall/DoNotCallSummary';
import { Imports } from './Imports';
import { NextCallbacks } from './steering/Callbacks';
import { FilterPanel } from './steering/FilterPanel';
import { localTime } from './steering/localTime';
import { RecyclePanel } from './steering/RecyclePanel';
import { SupplyTable } from './steering/SupplyTable';
import { Zones } from './steering/Zones';
import { Upload, UploadButton, useUpload } from './Upload';

const STATUS_MS = 5000;

/** A campaign's lists: which leads are called next, the controls that change it, and the imports. */
export function Lists(): ReactNode {
  const t = useText();
  const path = useCampaignPath();
  const { filter, recycle } = useSearch({ from: '/$company/campaigns/$campaign/lists' });
  const [controls, reads, writes] = [useMay('dial'), useMay('leads'), useMay('changeLeads')];
  const upload = useUpload(path);
  const imports = useQuery(listsQuery(path));
  const read = useQuery(supplyQuery(path));
  const view = useQuery({ ...statusQuery(path), refetchInterval: STATUS_MS });
  const { campaign, status } = view.data?.campaign ?? {};
  const { data: supply, refetch } = read;
  const lists = imports.data?.lists;
  const importedCount = lists?.filter((it) => it.state === 'imported').length;
  useEffect(() => {
    if (importedCount) void refetch({ cancelRefetch: false });
  }, [importedCount, refetch]);
  const headline = useHeadline(supply, status?.running);
  const open = controls ? supply?.lists.find((it) => it.listId === (filter ?? recycle)) : undefined;
  const file = lists?.find((it) => it.listId === open?.listId);
  const acts = (
    <>
      {writes && <UploadButton of={upload} />}
      <CampaignSwitch title={campaign?.title || wordsOf(path.campaign_id)} />
    </>
  );
  return (
    <div className={open ? 'split' : ''}>
      <CampaignFrame title={t('campaign.lists.title')} headline={headline} acts={acts}>
        <Upload of={upload} />
        <Late of={[read, imports].find((it) => it.error) ?? view} />
        <p role="status">{lists?.some((it) => it.state === 'importing') && t('campaign.lists.underWay')}</p>
        {supply && supply.lists.length > 0 && (
          <>
            <SupplyTable of={supply} running={Boolean(status?.running)} selected={open?.listId} />
            <div className="columns-2 supply-details">
              <Zones of={supply} />
              {reads && <NextCallbacks count={Number(supply.callbackCount)} />}
            </div>
          </>
        )}
        {reads && <DoNotCallSummary key={path.campaign_id} />}
        {lists && <Imports lists={lists} />}
      </CampaignFrame>
      {open && filter && <FilterPanel key={filter} list={open} columns={file?.columns ?? open.filterColumns} />}
      {open && !filter && (
        <RecyclePanel key={recycle} list={open} rowCount={Number(file?.rowCount ?? open.leadCount)} />
      )}
    </div>
  );
}

function useHeadline(supply: Supply | undefined, running: boolean | undefined): string | undefined {
  const t = useText();
  const { locale, zone } = useFormats();
  if (!supply?.lists.length) return undefined;
  const due = t('campaign.supply.due', { count: Number(supply.dueCount) });
  if (running === false) return t('campaign.supply.paused', { due });
  if (supply.lastsUntilMs === '0' || supply.dueCount === '0') return due;
  return t('campaign.supply.lasts', { due, time: localTime(supply.lastsUntilMs, supply.countedAtMs, zone, locale) });
}
