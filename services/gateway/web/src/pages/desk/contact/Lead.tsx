import '../../campaigns/campaigns.css';

import { fromAbsolute, parseDateTime, toCalendarDateTime, type CalendarDateTime } from '@internationalized/date';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import {
  deskLeadQuery,
  dialPreview,
  markAttempt,
  takePreview,
  type Lead,
  type Mark,
} from '../../../api/campaigns/campaigns';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DateField } from '../../../parts/DateField';
import { Late } from '../../../parts/Late';
import { Failed } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { Attempts } from '../../campaigns/Attempts';
import { Command } from '../Command';

const DAY_MS = 86_400_000;
const LOCAL_TIME = { weekday: 'short', day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' } as const;

function LeadRow({ of }: { of: Lead }): ReactNode {
  return (
    <dl className="pairs">
      {of.cells
        .filter((it) => it.text)
        .map((it) => (
          <div key={it.column}>
            <dt>{it.column}</dt>
            <dd className="token">{it.text}</dd>
          </div>
        ))}
    </dl>
  );
}

/** The time of a later call in the view's zone, and the lead's local times where they differ. */
function DueField({ leadZones }: { leadZones: string[] }): ReactNode {
  const t = useText();
  const { zone, locale } = useFormats();
  const [due, setDue] = useState<CalendarDateTime | null>(() =>
    toCalendarDateTime(fromAbsolute(Date.now() + DAY_MS, zone)),
  );
  const timeIn = (timeZone: string) => {
    try {
      return due?.toDate(zone).toLocaleString(locale, { ...LOCAL_TIME, timeZone }) ?? '';
    } catch {
      // The server's time zone database can be newer than the browser's.
      return '–';
    }
  };
  return (
    <>
      <DateField label={t('campaign.desk.due', { zone })} name="due" isRequired value={due} onChange={setDue} />
      <div role="status" className="small">
        {leadZones
          .filter((it) => timeIn(it) !== timeIn(zone))
          .map((it) => (
            <p key={it}>{t('campaign.desk.leadTime', { time: timeIn(it), zone: it })}</p>
          ))}
      </div>
    </>
  );
}

/** The lead of a campaign's call, with the agent's three keys. `hangUp` is absent once the call has ended. */
export function LeadOfCall(props: {
  agentId: string;
  contactId: string;
  hangUp: (() => unknown) | undefined;
}): ReactNode {
  const { agentId, contactId, hangUp } = props;
  const t = useText();
  const { zone } = useFormats();
  const read = useQuery(deskLeadQuery(agentId, contactId));
  const [marked, setMarked] = useState<Mark>();
  const mark = (how: Mark, dueAtMs?: number) =>
    markAttempt(agentId, contactId, how, dueAtMs).then(() => setMarked(how));
  const { lead, title, attempts = [] } = read.data ?? {};
  return (
    <section aria-label={t('campaign.desk.lead')}>
      <h3>{[title, lead?.name].filter(Boolean).join(' · ')}</h3>
      <Late of={read} />
      {lead && <LeadRow of={lead} />}
      <div className="acts foot">
        <Command
          title={t('campaign.desk.machine')}
          shortcut="Alt+O"
          act={() => mark('ATTEMPT_MARK_MACHINE').then(hangUp)}
        />
        <Action
          title={t('campaign.desk.later')}
          shortcut="Alt+L"
          signed={false}
          act={(_, fields) =>
            mark(
              'ATTEMPT_MARK_CALL_LATER',
              parseDateTime(String(fields.get('due')))
                .toDate(zone)
                .getTime(),
            )
          }
        >
          <DueField leadZones={lead?.timeZones ?? []} />
        </Action>
        <Action
          title={t('campaign.desk.never')}
          effect={t('campaign.doNotCall.effect')}
          shortcut="Alt+V"
          signed={false}
          act={() => mark('ATTEMPT_MARK_NEVER_AGAIN')}
        />
      </div>
      <p role="status" className="small quiet">
        {marked && t('campaign.desk.marked', { mark: marked })}
      </p>
      <Attempts of={attempts.filter((it) => it.contactId !== contactId)} />
    </section>
  );
}

interface PreviewsProps {
  agentId: string;
  campaigns: { campaignId: string; title: string }[];
}

/** The preview campaigns of an idle agent: the next lead first, then its call. */
export function Previews({ agentId, campaigns }: PreviewsProps): ReactNode {
  const t = useText();
  const { prepareCall } = usePhone();
  const taking = useMutation({ mutationFn: (campaignId: string) => takePreview(agentId, campaignId) });
  const lead = taking.data?.lead;
  const call = async (leadId: string) => {
    await prepareCall();
    await dialPreview(agentId, leadId);
  };
  return (
    <section>
      <h2>{t('nav.campaigns')}</h2>
      <ul className="checks">
        {campaigns.map(({ campaignId, title }) => (
          <li key={campaignId}>
            <span>{title || campaignId}</span>
            <button
              type="button"
              aria-label={`${t('campaign.desk.next')}: ${title || campaignId}`}
              onClick={() => taking.isPending || taking.mutate(campaignId)}
            >
              {t('campaign.desk.next')}
            </button>
          </li>
        ))}
      </ul>
      <Failed of={taking} />
      <p role="status" className="quiet">
        {taking.data && !lead && t('campaign.desk.noLead')}
      </p>
      {lead && (
        <div key={lead.leadId}>
          <h3>{lead.name || phone(lead.numbers[0] ?? '')}</h3>
          <LeadRow of={lead} />
          <div className="acts foot">
            <Command title={t('transfer.call')} className="main" act={() => call(lead.leadId)} />
          </div>
        </div>
      )}
    </section>
  );
}
