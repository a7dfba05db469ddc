import { useQueryClient } from '@tanstack/react-query';
import { lazy, Suspense, type ReactNode } from 'react';

import { desk, draftOwner, drafts, type CompletionResult, type Slot } from '../../../api/desk/desk';
import type { Thread } from '../../../api/desk/threads';
import { Problem } from '../../../api/problem';
import { useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { isConnected } from '../../staff/activity';
import type { Dock } from '../call/Dock';
import { Command, Control } from '../Command';
import { useAccept } from './screenPop';

const CompleteAsSpam = lazy(() =>
  import('../../cases/actions/ThreadActions').then((it) => ({ default: it.CompleteAsSpam })),
);

interface Props {
  agentId: string;
  slot: Slot;
  dock: Dock;
  thread: Thread | undefined;
  /** The last message on the screen; absent for a contact without a thread. */
  lastSeenNumber: string | undefined;
  /** A case opened the contact, so there is no chat to end. */
  caseWork: boolean;
}

/** Accepts, declines, transfers or completes a chat, an e-mail or a task. */
export function DigitalControls({ agentId, slot, dock, thread, lastSeenNumber, caseWork }: Props): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const { contactId } = slot;
  const take = useAccept(agentId, contactId);
  if (!isConnected(slot)) {
    return (
      <>
        <Command title={t('desk.take')} act={take} className="main" shortcut="Alt+A" />
        <Command title={t('desk.decline')} act={() => desk.decline(agentId, contactId)} />
      </>
    );
  }
  const refused = (error: unknown) => {
    if (!(error instanceof Problem && error.reason === 'NEWER_MESSAGE')) throw error;
    void queries.invalidateQueries({ queryKey: ['desk thread', agentId, contactId] });
    throw new Refusal(t('thread.staleComplete'));
  };
  const complete = (result?: CompletionResult) => () =>
    drafts.saveThen(draftOwner(agentId, slot), () =>
      desk.complete(agentId, contactId, lastSeenNumber, result).catch(refused),
    );
  const spam = complete('COMPLETION_RESULT_SPAM');
  const title = t(lastSeenNumber && !caseWork && slot.channel === 'CHANNEL_CHAT' ? 'thread.endChat' : 'desk.complete');
  return (
    <>
      <Control title={t('transfer.open')} icon="transfer" shortcut="Alt+T" {...dock.toggle('transfer')} />
      <Command
        key="complete"
        title={title}
        act={complete()}
        className={lastSeenNumber ? '' : 'main'}
        shortcut="Alt+W"
      />
      <Command title={t('desk.noAnswerNeeded')} act={complete('COMPLETION_RESULT_NO_ANSWER_NEEDED')} />
      {thread ? (
        <Suspense fallback={<Control title={t('desk.spam')} disabled />}>
          <CompleteAsSpam agentId={agentId} thread={thread} complete={spam} />
        </Suspense>
      ) : (
        <Command title={t('desk.spam')} act={spam} />
      )}
    </>
  );
}
