import { parseDateTime } from '@internationalized/date';
import { lazy, useState, type ReactNode } from 'react';

import { markAttempt, type MarkRequest } from '../../../api/campaigns/campaigns';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Attempts } from '../../campaigns/Attempts';
import { saveDraft, type Line } from '../call/line';
import { Command } from '../Command';
import { LeadRow } from './LeadRow';
import type { useLead } from './useLead';

const DueField = lazy(() => import('./DueField').then((it) => ({ default: it.DueField })));

type SendMark = (request: MarkRequest) => Promise<void>;

interface Props {
  of: ReturnType<typeof useLead>;
  agentId: string;
  contactId: string;
  /** Absent once the call has ended. */
  line: Line | undefined;
}

const heading = (title = '', name = '') => [title, name].filter(Boolean).join(' · ');

/** The lead of a call, with the agent's marks and corrections. A call without a lead has only *Do not call*. */
export function LeadOfCall({ of: { read, attempt }, agentId, contactId, line }: Props): ReactNode {
  const t = useText();
  const [marked, setMarked] = useState<MarkRequest['mark']>();
  const send: SendMark = async (request) => {
    await markAttempt(agentId, contactId, request);
    setMarked(request.mark);
    void read.refetch();
  };
  const { lead, title, linked, inbound, wrongPerson, otherLeads = [], attempts = [] } = read.data ?? {};
  const never = (
    <Action
      title={t('campaign.desk.never')}
      effect={t('campaign.doNotCall.effect')}
      shortcut="Alt+V"
      signed={false}
      act={() => send({ mark: 'ATTEMPT_MARK_NEVER_AGAIN' })}
    />
  );
  if (!attempt && !lead) {
    return (
      <div className="lead-links small">
        {never}
        <p role="status" className="quiet">
          {marked && t('campaign.desk.suppressed')}
        </p>
      </div>
    );
  }
  const said = marked ?? (wrongPerson && 'ATTEMPT_MARK_WRONG_PERSON');
  return (
    <section aria-label={t('campaign.desk.lead')}>
      <h3>{heading(title, lead?.name)}</h3>
      {linked && <p className="small quiet">{t('campaign.desk.linked')}</p>}
      <Late of={read} />
      {lead && <LeadRow of={lead} />}
      {otherLeads.length > 0 && (
        <fieldset className="lead-links">
          <legend className="small quiet">{t('campaign.desk.otherLeads')}</legend>
          {otherLeads.map(({ leadId, ...it }, index) => (
            <Command
              key={leadId}
              title={heading(it.title, it.name || t('campaign.desk.unnamedLead', { number: index + 1 }))}
              act={() => send({ mark: 'ATTEMPT_MARK_OTHER_LEAD', leadId })}
            />
          ))}
        </fieldset>
      )}
      <p role="status" className="machine-hint small">
        {line?.call?.answeredBy === 'ANSWERED_BY_MACHINE' && <span>{t('campaign.desk.machineHint')}</span>}
      </p>
      <div className="acts">
        {!inbound && (
          <Command
            title={t('campaign.desk.machine')}
            shortcut="Alt+O"
            act={() => send({ mark: 'ATTEMPT_MARK_MACHINE' }).then(() => line?.control.send('hangUp'))}
          />
        )}
        <CallLater leadZones={lead?.timeZones ?? []} send={send} />
        {never}
        {/* It comes last, because it appears only with the answer. */}
        {line?.call?.messageAvailable && (
          <Command
            title={t('campaign.desk.leaveMessage')}
            shortcut="Alt+P"
            act={() => saveDraft(line).then(() => line.control.send('leaveMessage'))}
          />
        )}
      </div>
      <Corrections send={send} />
      <p role="status" className="small quiet">
        {said && t('campaign.desk.marked', { mark: said })}
      </p>
      <Attempts of={attempts.filter((it) => it.contactId !== contactId)} />
    </section>
  );
}

function CallLater({ leadZones, send }: { leadZones: string[]; send: SendMark }): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const agree = (fields: FormData) => {
    const due = parseDateTime(String(fields.get('due'))).toDate(zone);
    return send({ mark: 'ATTEMPT_MARK_CALL_LATER', dueAtMs: String(due.getTime()), personal: fields.has('personal') });
  };
  return (
    <Action title={t('campaign.desk.later')} shortcut="Alt+L" signed={false} act={(_, fields) => agree(fields)}>
      <DueField leadZones={leadZones} />
      <label className="choice">
        <input type="checkbox" name="personal" />
        {t('campaign.desk.personal')}
      </label>
    </Action>
  );
}

function Corrections({ send }: { send: SendMark }): ReactNode {
  const t = useText();
  return (
    <div className="lead-links">
      <Action
        title={t('campaign.desk.wrongPerson')}
        effect={t('campaign.desk.wrongPersonEffect')}
        signed={false}
        act={() => send({ mark: 'ATTEMPT_MARK_WRONG_PERSON' })}
      />
      <Action
        title={t('campaign.desk.addNumber')}
        effect={t('campaign.desk.addNumberEffect')}
        signed={false}
        act={(_, fields) => send({ mark: 'ATTEMPT_MARK_ADD_NUMBER', number: String(fields.get('number')) })}
      >
        <label>
          {t('desk.number')}
          <input name="number" type="tel" required autoComplete="off" />
        </label>
      </Action>
    </div>
  );
}
