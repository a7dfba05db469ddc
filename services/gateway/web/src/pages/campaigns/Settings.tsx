import './campaigns.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { campaignsQuery } from '../../api/campaigns/campaigns';
import { changeSettings, settingsQuery, type CampaignSettings } from '../../api/campaigns/settings';
import { useNames, useResultNames } from '../../api/names';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { CampaignFields } from '../admin/campaigns/CampaignFields';
import type { Fields } from '../admin/changes/edits';
import { SettingsForm, Values } from '../settings/SettingsForm';
import { useDraft } from '../settings/useDraft';
import { CampaignFrame, useCampaignPath } from './CampaignFrame';

/** The settings of one campaign that a supervisor may change. They count at once, without a change set. */
export function Settings(): ReactNode {
  const t = useText();
  const path = useCampaignPath();
  const read = useQuery(settingsQuery(path));
  return (
    <CampaignFrame title={t('campaign.settings')}>
      <Late of={read} />
      {read.data && <Editor key={path.campaign_id} of={read.data} />}
    </CampaignFrame>
  );
}

function Editor({ of }: { of: CampaignSettings }): ReactNode {
  const t = useText();
  const [path, queries] = [useCampaignPath(), useQueryClient()];
  const { company_id: company, campaign_id: campaign } = path;
  const [name, meaning, configures] = [useNames(company), useResultNames(company), useMay('configure')];
  const [saved, keys] = [JSON.parse(of.json) as Fields, of.changeableKeys];
  const draft = useDraft({
    saved,
    save: (it) => changeSettings(path, it.fields, it.previous),
    refresh: () => {
      void queries.invalidateQueries(campaignsQuery(company));
      return queries.invalidateQueries(settingsQuery(path));
    },
  });
  const fixed = (
    <div>
      <h2>{t('campaign.settings.fixed')}</h2>
      <Values of={saved} keys={Object.keys(saved).filter((it) => it !== 'id' && !keys.includes(it))} />
      {configures && (
        <Link to="/setup/campaigns" search={{ client: company, id: campaign }}>
          {t('campaign.settings.inSetup')}
        </Link>
      )}
    </div>
  );
  return (
    <SettingsForm {...{ draft, keys, name }} savedText={t('campaign.settings.saved')} aside={fixed}>
      <CampaignFields keys={keys} numbers={of.numbers} codes={of.wrapUpCodes.map((it) => [it, meaning(it)])} />
    </SettingsForm>
  );
}
