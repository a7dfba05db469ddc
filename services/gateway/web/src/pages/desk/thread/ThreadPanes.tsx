import './thread.css';

import { lazy, Suspense, useState, type ReactNode } from 'react';

import type { AtDesk, Slot } from '../../../api/desk/desk';
import type { DeskThread, Thread, ThreadMessage } from '../../../api/desk/threads';
import type { WorkItem } from '../../../api/desk/work';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Messages } from '../../../report/threads/Messages';
import { isConnected, slotState } from '../../staff/activity';
import { Command } from '../Command';
import { ResultAndNote } from '../contact/ResultAndNote';
import { Scripts } from '../contact/Scripts';
import { CannedReplies } from './CannedReplies';
import { CustomerPane } from './CustomerPane';
import { EarlierThread } from './EarlierThread';
import { useEditor } from './useEditor';

// It loads while the agent reads the offer.
const loadingComposer = import('./Composer');
const Composer = lazy(() => loadingComposer.then((it) => ({ default: it.Composer })));
const MailComposer = lazy(() => import('../mail/MailComposer').then((it) => ({ default: it.MailComposer })));
const MergedThreads = lazy(() =>
  import('../../cases/actions/ThreadLinks').then((it) => ({ default: it.MergedThreads })),
);
const SplitMail = lazy(() => import('../../cases/actions/ThreadActions').then((it) => ({ default: it.SplitMail })));

interface Props {
  agentId: string;
  slot: Slot;
  item: WorkItem | undefined;
  contact: AtDesk | undefined;
  control: DeskThread;
  thread: Thread;
  messages: ThreadMessage[];
  /** Takes the place of the right pane. */
  dock: ReactNode;
  knowledge: ReactNode;
}

/** A contact with a thread: the customer, the messages with the composer, canned replies and the result. */
export function ThreadPanes(props: Props): ReactNode {
  const { agentId, slot, item, contact, control, thread, messages, dock, knowledge } = props;
  const t = useText();
  const name = useNames();
  const serving = isConnected(slot);
  const [earlierId, setEarlierId] = useState('');
  const mail = thread.inboxKind === 'email';
  const editor = useEditor(`${agentId} ${slot.contactId}`, control, serving, mail ? () => setEarlierId('') : undefined);
  const composer = { editor, control, thread, lastSeenNumber: messages.at(-1)?.number ?? '0' };
  const agentName = (id: string) => (id === agentId ? t('thread.you') : name(id));
  const customer = thread.customer?.name || t('desk.customer');
  const resend = ({ number }: ThreadMessage) =>
    serving && <Command title={t('thread.resend')} className="link" act={() => control.resend(number)} />;
  const mailActions = (of: ThreadMessage) =>
    serving && (
      <>
        {(['reply', 'replyAll', 'forward'] as const).map((it) => (
          <button
            key={it}
            type="button"
            className="link"
            onClick={() => editor.mailComposer.current?.choose(it, of.number)}
          >
            {t(`mail.${it}`)}
          </button>
        ))}
        <Suspense>
          <SplitMail {...{ agentId, thread, of }} />
        </Suspense>
      </>
    );
  return (
    <div className="work-panes threaded">
      <CustomerPane
        {...{ agentId, slot, contact, control, thread, messages, serving }}
        write={editor.write}
        show={setEarlierId}
      />
      <section className="pane thread" aria-label={t('thread.title')}>
        {earlierId && (
          <p className="spread earlier">
            {t('thread.earlier')}
            <button type="button" className="link" onClick={() => setEarlierId('')}>
              {t('thread.back')}
            </button>
          </p>
        )}
        {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls and may hold no control */}
        <div key={earlierId} className="thread-scroll" tabIndex={0}>
          {earlierId ? (
            <EarlierThread agentId={agentId} contactId={slot.contactId} threadId={earlierId} agentName={agentName} />
          ) : (
            <div>
              <Suspense>
                {thread.mergedThreadIds.length > 0 && <MergedThreads {...{ agentId, thread, agentName }} />}
              </Suspense>
              <Messages
                thread={thread}
                messages={messages}
                source={control.source}
                agentName={agentName}
                remedy={resend}
                mailActions={mailActions}
              />
            </div>
          )}
        </div>
        <p className="small quiet presence-line">
          {item?.customerTyping && t('thread.typing', { name: customer })}
          {item?.inboxKind === 'web_chat' && !item.customerOnline && t('thread.visitorAway')}
        </p>
        {serving && !earlierId && (
          <Suspense>{mail ? <MailComposer {...composer} messages={messages} /> : <Composer {...composer} />}</Suspense>
        )}
      </section>
      {dock || (
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control
        <section className="pane script-and-result" aria-label={t('desk.script')} tabIndex={0}>
          {slotState(slot) !== 'wrapUp' && knowledge}
          {serving && <CannedReplies editor={editor} />}
          {contact && contact.scripts.length > 0 && (
            <Scripts agentId={agentId} slot={slot} of={contact} folded={serving} />
          )}
          {slotState(slot) !== 'ringing' && <ResultAndNote agentId={agentId} slot={slot} contact={contact} />}
        </section>
      )}
    </div>
  );
}
