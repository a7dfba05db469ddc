import { parseDateTime } from '@internationalized/date';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type FormEvent, type ReactNode } from 'react';

import { campaignsQuery, explainQuery, withdrawLead, type LeadExplanation } from '../../api/campaigns/campaigns';
import { suppress, type Suppressed } from '../../api/campaigns/doNotCall';
import { useMay } from '../../app/session';
import { phone } from '../../format/names';
import { wordsOf } from '../../format/ids';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Failed } from '../../parts/Why';
import { Attempts } from './Attempts';
import { CallChecks } from './CallChecks';
import { useCampaignWords, wordOf } from './words';

/** Why a person was or was not called, now or at an earlier time. The number stays out of the address, which browsers keep. */
export function FindNumber({ company, campaign }: { company: string; campaign: string }): ReactNode {
  const t = useText();
  const { zone, date } = useFormats();
  const [asked, setAsked] = useState({ person: '', atMs: 0 });
  const read = useQuery(explainQuery(company, campaign, asked.person, asked.atMs));
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const [person, at] = [String(fields.get('person')).trim(), String(fields.get('at') ?? '')];
    const atMs = at ? parseDateTime(at).toDate(zone).getTime() : 0;
    if (person === asked.person && atMs === asked.atMs) void read.refetch();
    else setAsked({ person, atMs });
  };
  return (
    <section>
      <h2>{t('campaign.find.title')}</h2>
      <form onSubmit={submit}>
        <div className="find-number">
          <input
            name="person"
            type="search"
            required
            autoComplete="off"
            aria-label={t('campaign.find.person')}
            placeholder={t('campaign.find.person')}
          />
          <button type="submit">{t('campaign.find.ask')}</button>
        </div>
        <details className="small">
          <summary>{t('campaign.find.earlier')}</summary>
          <input name="at" type="datetime-local" aria-label={t('campaign.find.earlier')} />
        </details>
      </form>
      <Failed of={read} />
      <div role="status">
        {read.data?.suppression && (
          <p className="said outcome lost">
            {t('campaign.find.suppressed', { date: date(read.data.suppression.suppressedAtMs) })}
          </p>
        )}
        {read.data?.otherSuppressions.map((it) => (
          <OtherSuppression key={it.campaignId} company={company} of={it} />
        ))}
        {read.data?.leads.length === 0 && <p className="said quiet">{t('campaign.find.none')}</p>}
      </div>
      {read.data?.leads.map((it) => (
        <Verdict key={it.lead?.leadId} of={it} />
      ))}
      <CallChecks company={company} of={read.data?.callChecks ?? []} />
    </section>
  );
}

/** An entry in the list of a campaign or of the operator. */
function OtherSuppression({ company, of }: { company: string; of: Suppressed }): ReactNode {
  const t = useText();
  const { date } = useFormats();
  const all = useQuery({ ...campaignsQuery(company), refetchInterval: false }).data?.campaigns;
  const name = all?.find((it) => it.campaign?.campaignId === of.campaignId)?.campaign?.title || wordsOf(of.campaignId);
  const values = { scope: of.campaignId || 'operator', name, date: date(of.suppressedAtMs) };
  return <p className="said outcome lost">{t('campaign.find.suppressedIn', values)}</p>;
}

function Verdict({ of }: { of: LeadExplanation }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { weekday, time } = useFormats();
  const writes = useMay('changeLeads');
  const queries = useQueryClient();
  const { lead, answer } = of;
  if (!lead) return null;
  const refresh = () => queries.invalidateQueries({ queryKey: ['lead', lead.companyId] });
  const about = lead.name || phone(lead.numbers[0] ?? '');
  const findings = of.findings.toSorted((one, other) => Number(one.passed) - Number(other.passed));
  return (
    <section>
      <h3>
        {t('campaign.find.answer', {
          answer,
          time: `${weekday(of.nextAtMs)}, ${time(of.nextAtMs)}`,
          reason: word('loss', wordOf(of.closeReason)),
        })}
      </h3>
      <p className="small quiet">
        {t('campaign.find.row', { name: about, line: Number(lead.lineNumber), campaign: lead.campaignId })}{' '}
        {answer === 'yes' && <ServerText of={of.summary} />}
      </p>
      <ul className="checks">
        {findings.map((it) => (
          <li key={`${it.rule} ${it.ruleSetId} ${it.text}`}>
            <span className={it.passed ? 'outcome' : 'outcome lost'}>{word('check', it.rule)}</span>
            <ServerText of={it.text} className={it.passed ? 'small quiet' : 'small missed'} />
          </li>
        ))}
      </ul>
      <Attempts of={of.attempts} evidence />
      {writes && (
        <div className="acts foot">
          {lead.numbers.length > 0 && (
            <Action
              title={t('campaign.doNotCall.add')}
              about={about}
              effect={t('campaign.doNotCall.effect', { scope: 'client' })}
              signed={false}
              act={() => suppress({ company: lead.companyId }, lead.numbers).then(refresh)}
            />
          )}
          {answer !== 'never' && (
            <Action
              title={t('campaign.find.withdraw')}
              about={about}
              signed={false}
              act={() => withdrawLead(lead).then(refresh)}
            />
          )}
        </div>
      )}
    </section>
  );
}

/** A page with the search in all campaigns of a client beside it. Without a client it is the page alone. */
export function WithFindNumber({ company, children }: { company: string; children: ReactNode }): ReactNode {
  const t = useText();
  if (!company) return children;
  return (
    <div className="split">
      {children}
      <aside className="campaign-aside" aria-label={t('campaign.find.title')}>
        <FindNumber key={company} company={company} campaign="" />
      </aside>
    </div>
  );
}
