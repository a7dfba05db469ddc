import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { dialPreview, takePreview } from '../../../api/campaigns/campaigns';
import type { LeadCallback } from '../../../api/campaigns/steering';
import { useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { Command } from '../Command';
import { LeadRow } from './LeadRow';

type Wanted = Parameters<typeof takePreview>[1];

interface Props {
  agentId: string;
  campaigns: { campaignId: string; title: string }[];
  callbacks: LeadCallback[];
}

/** The preview campaigns and the own callbacks of an idle agent: the lead first, then its call. */
export function Previews({ agentId, campaigns, callbacks }: Props): ReactNode {
  const t = useText();
  const { prepareCall } = usePhone();
  const now = useNow(1000);
  const taking = useMutation({ mutationFn: (wanted: Wanted) => takePreview(agentId, wanted) });
  const take = (wanted: Wanted) => taking.isPending || taking.mutate(wanted);
  const lead = taking.data?.lead;
  // While the agent stands by, the call can wait behind one that rings already.
  const [requested, setRequested] = useState<typeof lead>();
  const call = async (leadId: string) => {
    await prepareCall();
    await dialPreview(agentId, leadId);
    setRequested(lead);
  };
  const due = callbacks.filter((it) => Number(it.dueAtMs) <= now);
  const later = callbacks.filter((it) => Number(it.dueAtMs) > now);
  return (
    <section className="previews">
      <h2>{t('nav.campaigns')}</h2>
      <div className={due.length > 0 ? 'campaign-notice' : ''}>
        <b role="status">{due.length > 0 && t('campaign.desk.callbacksDue', { count: due.length })}</b>
        <OwnCallbacks of={due} open={take} />
      </div>
      <ul className="checks">
        {campaigns.map(({ campaignId, title }) => (
          <li key={campaignId}>
            <span>{title || campaignId}</span>
            <button
              type="button"
              aria-label={`${t('campaign.desk.next')}: ${title || campaignId}`}
              onClick={() => take({ campaignId })}
            >
              {t('campaign.desk.next')}
            </button>
          </li>
        ))}
      </ul>
      <Failed of={taking} />
      <p role="status" className="quiet">
        {taking.data && !lead && t(taking.variables.leadId ? 'campaign.desk.notNow' : 'campaign.desk.noLead')}
      </p>
      {lead && (
        <div key={lead.leadId}>
          <h3>{lead.name || phone(lead.numbers[0] ?? '')}</h3>
          <LeadRow of={lead} />
          <div className="acts foot">
            <Command
              title={t('transfer.call')}
              className="main"
              act={() => call(lead.leadId)}
              disabled={requested === lead}
            />
            <p role="status">{requested === lead && t('campaign.desk.requested')}</p>
          </div>
        </div>
      )}
      {later.length > 0 && <h3 className="foot">{t('campaign.desk.callbacksLater')}</h3>}
      <OwnCallbacks of={later} />
    </section>
  );
}

/** `open` is present for those that are due. */
function OwnCallbacks({ of, open }: { of: LeadCallback[]; open?: (wanted: Wanted) => unknown }): ReactNode {
  const t = useText();
  const company = useNames();
  const { dayTime } = useFormats();
  if (of.length === 0) return null;
  return (
    <ul className="checks">
      {of.map(({ campaignId, leadId, name, ...it }) => (
        <li key={leadId}>
          <div className="token">
            {name} · {company(it.companyId)}
            {open && (
              <p className="small quiet">
                {t('campaign.desk.kept', { due: dayTime(it.dueAtMs), time: dayTime(it.keptUntilMs) })}
              </p>
            )}
          </div>
          {open ? (
            <button
              type="button"
              aria-label={`${t('campaign.desk.open')}: ${name}`}
              onClick={() => open({ campaignId, leadId })}
            >
              {t('campaign.desk.open')}
            </button>
          ) : (
            <span>{dayTime(it.dueAtMs)}</span>
          )}
        </li>
      ))}
    </ul>
  );
}
