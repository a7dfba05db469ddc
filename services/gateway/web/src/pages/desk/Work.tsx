import { useRef, useState, type ReactNode } from 'react';

import { desk, draftOwner, drafts, type AtDesk, type Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import { duration } from '../../format/duration';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Since } from '../../parts/Since';
import { useCaller } from '../../report/contacts/caller';
import { isConnected, isVoice, slotState } from '../staff/activity';
import { useSlotStatus } from '../staff/AgentState';
import { Command, Hint, shortcutProps } from './Command';
import { Consultation } from './Consultation';
import { Directory } from './Directory';
import { History } from './History';
import { Notes } from './Notes';
import { RecordingControls } from './RecordingControls';
import { ResultAndNote } from './ResultAndNote';
import { Scripts } from './Scripts';
import { useContact } from './useContact';
import { WrapUpControls } from './WrapUpControls';

/** The open contact: its client and controls, the customer, the script, and the result. */
export function Work({ agentId, slot }: { agentId: string; slot: Slot }): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  const { read, changed } = useContact(agentId, slot);
  const { data } = read;
  const [transferring, setTransferring] = useState(false);
  const transferButton = useRef<HTMLButtonElement>(null);
  const client = data?.companyName || name(slot.companyId);
  const state = slotState(slot);
  const onCall = isVoice(slot) && isConnected(slot);
  const consulting = onCall && data && data.consultationState !== 'CONSULTATION_STATE_UNSPECIFIED';
  const assists = consulting && data.consultedAgentId === agentId;
  const docked = transferring && onCall && !consulting;
  const waitedMs = Number(data?.contact?.waitedMs ?? 0);
  const closeDirectory = () => {
    setTransferring(false);
    transferButton.current?.focus();
  };
  return (
    <section className="work" aria-label={client}>
      <header className="pane work-head">
        <div className="spread">
          <div className="work-title">
            <h1>{client}</h1>
            <span className="quiet">
              {data?.queueName || name(slot.queueId)}
              {waitedMs >= 1000 && ` · ${t('desk.waited', { time: duration(waitedMs) })}`}
            </span>
          </div>
          {isConnected(slot) && (
            <b className="work-timer" role="timer">
              <Since at={data?.contact?.connectedAtMs ?? 0} />
            </b>
          )}
        </div>
        <p className="lead">{isVoice(slot) && state === 'ringing' ? t('desk.answerPhone') : status(slot)}</p>
        {slot.unconfirmed && <p className="missed">{t('desk.unconfirmed')}</p>}
        <div className="acts call-controls">
          {onCall && (
            <button
              ref={transferButton}
              type="button"
              aria-pressed={docked}
              disabled={Boolean(consulting)}
              {...shortcutProps('Alt+T')}
              onClick={() => setTransferring(!docked)}
            >
              {t('transfer.open')}
              <Hint of="Alt+T" />
            </button>
          )}
          {onCall && !assists && <RecordingControls agentId={agentId} slot={slot} read={read} changed={changed} />}
          {!isVoice(slot) && state !== 'wrapUp' && <DigitalControls agentId={agentId} slot={slot} />}
          {state === 'wrapUp' && <WrapUpControls agentId={agentId} slot={slot} required={data?.wrapUpCodeRequired} />}
        </div>
        {consulting && <Consultation agentId={agentId} slot={slot} of={data} changed={changed} />}
        <Late of={read} />
      </header>
      <div className="work-panes">
        <Customer of={data} />
        <div className="pane script-and-result">
          {data && data.scripts.length > 0 && <Scripts of={data.scripts} />}
          {state !== 'ringing' && <ResultAndNote agentId={agentId} slot={slot} contact={data} />}
        </div>
        {docked && (
          <Directory
            agentId={agentId}
            slot={slot}
            close={closeDirectory}
            done={() => {
              changed();
              closeDirectory();
            }}
          />
        )}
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

function Customer({ of }: { of: AtDesk | undefined }): ReactNode {
  const t = useText();
  const caller = useCaller(phone);
  const about = of?.contact?.about;
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control
    <section className="pane customer" aria-label={t('desk.customer')} tabIndex={0}>
      <div className="spread">
        <h2>{of?.contact ? caller(of.contact) : t('desk.customer')}</h2>
        {about && /^https?:\/\//.test(about.link) && (
          <a href={about.link} target="_blank" rel="noreferrer">
            {t('desk.openLink')}
          </a>
        )}
      </div>
      {about && <p className="said">{about.subject || about.reference}</p>}
      <Notes of={of?.notes ?? []} />
      {of?.contact?.caller && <History of={of.pastContacts} codes={of.wrapUpCodes} />}
    </section>
  );
}
