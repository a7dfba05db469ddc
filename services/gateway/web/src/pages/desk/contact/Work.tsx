import type { ReactNode } from 'react';

import { desk, draftOwner, drafts, type AtDesk, type Slot } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Since } from '../../../parts/Since';
import { useCaller } from '../../../report/contacts/caller';
import { isConnected, slotState } from '../../staff/activity';
import { useSlotStatus } from '../../staff/AgentState';
import { CallControls, CallMeters, CallStatus } from '../call/CallControls';
import { CallDock } from '../call/CallDock';
import { Consultation } from '../call/Consultation';
import { useDock } from '../call/Dock';
import type { Line } from '../call/line';
import { Command } from '../Command';
import { History } from './History';
import { Notes } from './Notes';
import { ResultAndNote } from './ResultAndNote';
import { Scripts } from './Scripts';
import { useContact } from './useContact';
import { WrapUpControls } from './WrapUpControls';

interface Props {
  agentId: string;
  slot: Slot;
  /** Present while the contact is a live call. */
  line: Line | undefined;
}

/** The open contact: its client and controls, the customer, the script, and the result. */
export function Work({ agentId, slot, line }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  const caller = useCaller(phone);
  const read = useContact(agentId, slot);
  const dock = useDock(slot.offerId);
  const { data } = read;
  const client = data?.companyName || name(slot.companyId);
  const customer = data?.contact ? caller(data.contact) : t('desk.customer');
  const state = slotState(slot);
  const waitedMs = Number(data?.contact?.waitedMs ?? 0);
  const recorded = data
    ? data.recording !== 'RECORDING_RULE_UNSPECIFIED'
    : line?.call?.recording !== 'CALL_RECORDING_UNSPECIFIED';
  return (
    <section className="work" aria-label={client}>
      <header className="pane work-head">
        <div className="work-title">
          <h1>{client}</h1>
          <span className="quiet">
            {data?.queueName || name(slot.queueId)}
            {waitedMs >= 1000 && ` · ${t('desk.waited', { time: duration(waitedMs) })}`}
          </span>
        </div>
        {line ? (
          <>
            <CallStatus of={line} />
            <CallMeters of={line} recorded={recorded} />
            <CallControls of={line} dock={dock} />
            <Consultation of={line} customer={customer} />
          </>
        ) : (
          <>
            <p className="lead">{status(slot)}</p>
            {isConnected(slot) && (
              <b className="call-meters work-timer" role="timer">
                <Since at={data?.contact?.connectedAtMs ?? 0} />
              </b>
            )}
            <div className="acts call-controls">
              {state === 'wrapUp' ? (
                <WrapUpControls agentId={agentId} slot={slot} required={data?.wrapUpCodeRequired} />
              ) : (
                <DigitalControls agentId={agentId} slot={slot} />
              )}
            </div>
          </>
        )}
        {slot.unconfirmed && <p className="missed">{t('desk.unconfirmed')}</p>}
        <Late of={line?.error ? { error: line.error, dataUpdatedAt: 0 } : read} />
      </header>
      <div className="work-panes">
        <Customer of={data} title={customer} />
        {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control */}
        <section className="pane script-and-result" aria-label={t('desk.script')} tabIndex={0}>
          {data && data.scripts.length > 0 && <Scripts of={data.scripts} />}
          {state !== 'ringing' && <ResultAndNote agentId={agentId} slot={slot} contact={data} />}
        </section>
        {line && <CallDock of={line} dock={dock} />}
      </div>
    </section>
  );
}

function DigitalControls({ agentId, slot }: { agentId: string; slot: Slot }): ReactNode {
  const t = useText();
  const { contactId } = slot;
  if (isConnected(slot)) {
    const complete = () => drafts.saveThen(draftOwner(agentId, slot), () => desk.complete(agentId, contactId));
    return <Command key="complete" title={t('desk.complete')} act={complete} className="main" shortcut="Alt+W" />;
  }
  return (
    <>
      <Command title={t('desk.take')} act={() => desk.take(agentId, contactId)} className="main" shortcut="Alt+A" />
      <Command title={t('desk.decline')} act={() => desk.decline(agentId, contactId)} />
    </>
  );
}

function Customer({ of, title }: { of: AtDesk | undefined; title: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const contact = of?.contact;
  const about = contact?.about;
  const from = contact?.agentSegments.findLast((it) => it.transferred)?.agentId ?? '';
  const details = [
    [t('desk.dialled'), phone(contact?.dialled ?? '')],
    [t('desk.transferredBy'), name(from)],
  ].filter(([, value]) => value);
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control
    <section className="pane customer" aria-label={t('desk.customer')} tabIndex={0}>
      <div className="spread">
        <h2>{title}</h2>
        {about && /^https?:\/\//.test(about.link) && (
          <a href={about.link} target="_blank" rel="noreferrer">
            {t('desk.openLink')}
          </a>
        )}
      </div>
      {about && <p className="said">{about.subject || about.reference}</p>}
      <dl className="pairs">
        {details.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <Notes of={of?.notes ?? []} />
      {of && contact?.caller && <History of={of.pastContacts} codes={of.wrapUpCodes} />}
    </section>
  );
}
