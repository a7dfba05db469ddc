import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { summaryQuery } from '../../../api/campaigns/doNotCall';
import { useNames } from '../../../api/names';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useCampaignPath } from '../CampaignFrame';
import { FileButton } from '../FilePreview';
import { FileResult } from './Files';
import { FileUpload } from './FileUpload';
import { useScopes, type Scope } from './scopes';

/** The do-not-call lists of a campaign in brief, with the upload of a file. */
export function DoNotCallSummary(): ReactNode {
  const t = useText();
  const { company_id: company, campaign_id: campaignId } = useCampaignPath();
  const name = useNames(company)(company);
  const scopes = useScopes(company, campaignId);
  const writes = useMay('changeLeads');
  const [file, setFile] = useState<File>();
  const ofClient = useQuery(summaryQuery({ company }));
  const own = useQuery(summaryQuery({ company, campaignId }));
  return (
    <section className="do-not-call-summary" aria-label={t('campaign.doNotCall.title')}>
      <div className="heading">
        <div>
          <h2>
            <Link to="/do-not-call" search={{ client: company }}>
              {ofClient.data
                ? t('campaign.doNotCall.summary', { count: ofClient.data.count, name, own: own.data?.count ?? 0 })
                : t('campaign.doNotCall.title')}
            </Link>
          </h2>
          {scopes.map((it) => (
            <LastFile key={it.id} scope={it} />
          ))}
        </div>
        {writes && !file && <FileButton title={t('campaign.doNotCall.upload')} pick={setFile} />}
      </div>
      <Late of={ofClient.error ? ofClient : own} />
      {file && scopes[0] && (
        <FileUpload file={file} scopes={scopes} initial={scopes[0]} done={() => setFile(undefined)} />
      )}
    </section>
  );
}

function LastFile({ scope }: { scope: Scope }): ReactNode {
  const t = useText();
  const { date, time, dayTime } = useFormats();
  const read = useQuery(summaryQuery(scope));
  const file = read.data?.files[0];
  if (!file) return null;
  const format = date(file.begunAtMs) === date(read.dataUpdatedAt) ? time : dayTime;
  return (
    <p className="small quiet">
      {t('campaign.doNotCall.lastFile', { scope: scope.id, time: format(file.begunAtMs) })}{' '}
      <FileResult key={file.fileId} scope={scope} of={file} />
    </p>
  );
}
