import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { attemptOutcomeQuery, dialPreview, takePreview } from '../../../api/campaigns/campaigns';
import type { LeadCallback } from '../../../api/campaigns/steering';
import { useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { phone } from '../../../format/names';
import { wordsOf } from '../../../format/ids';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { useCampaignWords, wordOf } from '../../campaigns/words';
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
  const now = useNow(1000);
  const taking = useMutation({ mutationFn: (wanted: Wanted) => takePreview(agentId, wanted) });
  const take = (wanted: Wanted) => taking.isPending || taking.mutate(wanted);
  const lead = taking.data?.lead;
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
            <span>{title || wordsOf(campaignId)}</span>
            <button
              type="button"
              aria-label={`${t('campaign.desk.next')}: ${title || wordsOf(campaignId)}`}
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
        <div key={taking.submittedAt}>
          <h3>{lead.name || phone(lead.numbers[0] ?? '')}</h3>
          <LeadRow of={lead} />
          <CallLead agentId={agentId} leadId={lead.leadId} />
        </div>
      )}
      {later.length > 0 && <h3 className="foot">{t('campaign.desk.callbacksLater')}</h3>}
      <OwnCallbacks of={later} />
    </section>
  );
}

/** While the agent stands by, the call can wait behind one that rings already. It can also end before it reaches the desk. */
function CallLead({ agentId, leadId }: { agentId: string; leadId: string }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { prepareCall } = usePhone();
  const [contactId, setContactId] = useState('');
  const { data: outcome, isError } = useQuery(attemptOutcomeQuery(agentId, contactId));
  const waiting = contactId !== '' && !outcome && !isError;
  const call = async () => {
    setContactId('');
    await prepareCall();
    setContactId((await dialPreview(agentId, leadId)).contactId);
  };
  return (
    <div className="acts foot">
      <Command title={t('transfer.call')} className="main" act={call} disabled={waiting} />
      <p role="status">
        {waiting && t('campaign.desk.requested')}
        {outcome && t('campaign.desk.ended', { outcome: word('outcome', wordOf(outcome)) })}
      </p>
    </div>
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
