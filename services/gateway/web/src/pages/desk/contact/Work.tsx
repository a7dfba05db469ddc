import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useState, type ReactNode } from 'react';

import type { Slot } from '../../../api/desk/desk';
import type { WorkItem } from '../../../api/desk/work';
import { useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { Text, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Since } from '../../../parts/Since';
import { useCaller } from '../../../report/contacts/caller';
import { isConnected, isVoice, slotState } from '../../staff/activity';
import { useSlotStatus } from '../../staff/AgentState';
import { CallControls, CallMeters, CallStatus } from '../call/CallControls';
import { CallDock } from '../call/CallDock';
import { DockPane, useDock } from '../call/Dock';
import type { Line } from '../call/line';
import { caseWorkReason } from '../caseWork';
import type { KnowledgePanel } from '../knowledge';
import { useLead } from '../lead/useLead';
import { useThread } from '../thread/useThread';
import { CallerPane } from './CallerPane';
import { DigitalControls } from './DigitalControls';
import { DigitalTransfer } from './DigitalTransfer';
import { ResultAndNote } from './ResultAndNote';
import { Scripts } from './Scripts';
import { useContact } from './useContact';
import { WrapUpControls } from './WrapUpControls';

/** It is loaded at once, so that no call waits for it. */
const thirdParty = import('../call/thirdParty');
const Consultation = lazy(() => thirdParty.then((it) => ({ default: it.Consultation })));
const InterpreterButton = lazy(() => thirdParty.then((it) => ({ default: it.InterpreterButton })));
const InterpreterDock = lazy(() => thirdParty.then((it) => ({ default: it.InterpreterDock })));
const LeadOfCall = lazy(() => import('../lead/LeadOfCall').then((it) => ({ default: it.LeadOfCall })));
const EarlierThread = lazy(() => import('../thread/EarlierThread').then((it) => ({ default: it.EarlierThread })));
const ThreadPanes = lazy(() => import('../thread/ThreadPanes').then((it) => ({ default: it.ThreadPanes })));

interface Props {
  agentId: string;
  slot: Slot;
  /** Present while the contact is a live call. */
  line: Line | undefined;
  /** Present while channels has the contact at this desk. */
  item: WorkItem | undefined;
  news: ReactNode;
  /** The desk loads it, since this page's size budget is full. */
  Knowledge: typeof KnowledgePanel;
}

/** The open contact: its client and controls, the customer, the script or the thread, and the result. */
export function Work({ agentId, slot, line, item, news, Knowledge }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  const caller = useCaller(phone);
  const read = useContact(agentId, slot);
  const lead = useLead(agentId, slot, line?.call?.phase);
  const dock = useDock(slot.offerId);
  const { data } = read;
  const { control, read: threadRead, threaded } = useThread(agentId, slot, item);
  const { thread, messages = [] } = threadRead.data ?? {};
  // A contact with a thread always names a message, so that none can be completed unread.
  const lastSeenNumber = threaded ? (messages.at(-1)?.number ?? '1') : undefined;
  const transfer = !isVoice(slot) && isConnected(slot) && dock.open === 'transfer' && (
    <DigitalTransfer agentId={agentId} slot={slot} close={dock.close} />
  );
  const client = data?.companyName || name(slot.companyId);
  const timeline = useQuery({ ...control.timeline, enabled: Boolean(data?.contact?.caller) }).data;
  const customer = timeline?.customerName || (data?.contact ? caller(data.contact) : t('desk.customer'));
  const [earlierId, setEarlierId] = useState('');
  const show = (threadId: string) => {
    if (dock.open) dock.close();
    setEarlierId(threadId);
  };
  const state = slotState(slot);
  const waitedMs = Number(data?.contact?.waitedMs ?? 0);
  const recorded = data
    ? data.recording !== 'RECORDING_RULE_UNSPECIFIED'
    : line?.call?.recording !== 'CALL_RECORDING_UNSPECIFIED';
  const knowledge = (
    <Suspense>
      <Knowledge {...{ agentId, slot, messages }} contact={data} />
    </Suspense>
  );
  return (
    <section className="work" aria-label={client}>
      <header className={`pane work-head ${threaded ? 'threaded' : ''}`}>
        <div className="work-title">
          <h1>{client}</h1>
          <span className="quiet">
            {data?.queueName || name(slot.queueId)}
            {threaded ? (
              <ThreadStatus slot={slot} item={item} kind={thread?.inboxKind ?? item?.inboxKind ?? ''} />
            ) : (
              waitedMs >= 1000 && ` · ${t('desk.waited', { time: duration(waitedMs) })}`
            )}
          </span>
        </div>
        {line ? (
          <>
            <CallStatus of={line} />
            <CallMeters of={line} recorded={recorded} />
            <CallControls of={line} dock={dock}>
              <Suspense>
                <InterpreterButton of={line} dock={dock} />
              </Suspense>
            </CallControls>
            <Suspense>
              <Consultation of={line} customer={customer} />
            </Suspense>
          </>
        ) : (
          <>
            {!threaded && <p className="lead">{status(slot)}</p>}
            {!threaded && isConnected(slot) && (
              <b className="call-meters work-timer" role="timer">
                <Since at={data?.contact?.connectedAtMs ?? 0} />
              </b>
            )}
            <div className="acts call-controls">
              {state === 'wrapUp' ? (
                <WrapUpControls agentId={agentId} slot={slot} required={data?.wrapUpCodeRequired} />
              ) : (
                <DigitalControls
                  {...{ agentId, slot, dock, thread, lastSeenNumber }}
                  caseWork={Boolean(caseWorkReason(item))}
                />
              )}
            </div>
          </>
        )}
        {slot.unconfirmed && <p className="missed">{t('desk.unconfirmed')}</p>}
        <Late of={line?.error ? { error: line.error, dataUpdatedAt: 0 } : read} />
        {threaded && <Late of={threadRead} />}
      </header>
      {news}
      {threaded ? (
        <Suspense>
          {thread && (
            <ThreadPanes
              {...{ agentId, slot, item, control, thread, messages, knowledge }}
              contact={data}
              dock={transfer}
            />
          )}
        </Suspense>
      ) : (
        <div className="work-panes">
          <CallerPane {...{ agentId, slot, control, timeline, show }} contact={data} title={customer}>
            {lead.shown && (
              <Suspense>
                <LeadOfCall of={lead} agentId={agentId} contactId={slot.contactId} line={line} />
              </Suspense>
            )}
          </CallerPane>
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control */}
          <section className="pane script-and-result" aria-label={t('desk.script')} tabIndex={0}>
            {data && data.scripts.length > 0 && (
              <Scripts agentId={agentId} slot={slot} of={data} lead={lead.read.data?.lead} />
            )}
            {state !== 'ringing' && <ResultAndNote agentId={agentId} slot={slot} contact={data} />}
          </section>
          {knowledge}
          {line ? <CallDock of={line} dock={dock} /> : transfer}
          {line && (
            <Suspense>
              <InterpreterDock of={line} dock={dock} />
            </Suspense>
          )}
          {earlierId && !(line ? dock.open : transfer) && (
            <DockPane title={t('thread.earlier')} close={() => setEarlierId('')}>
              <Suspense>
                <EarlierThread agentId={agentId} contactId={slot.contactId} threadId={earlierId} agentName={name} />
              </Suspense>
            </DockPane>
          )}
        </div>
      )}
    </section>
  );
}

/** The channel, and the time left until the contact returns to its queue. */
function ThreadStatus({ slot, item, kind }: { slot: Slot; item: WorkItem | undefined; kind: string }): ReactNode {
  const t = useText();
  const status = useSlotStatus();
  const now = useNow(1000);
  const reason = caseWorkReason(item);
  const dueAt = Number(item?.replyDueAtMs ?? 0);
  const time = <b role="timer">{duration(Math.max(0, dueAt - now))}</b>;
  return (
    <>
      {` · ${t('thread.channel', { kind })}`}
      {reason && ` · ${t('case.reason', { reason })}`}
      {isConnected(slot)
        ? dueAt > 0 && (
            <>
              {' '}
              · <Text id="thread.due" values={{ time }} />
            </>
          )
        : ` · ${status(slot)}`}
    </>
  );
}
