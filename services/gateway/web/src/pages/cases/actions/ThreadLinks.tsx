/** The threads that a merge or a split has tied to a thread. */

import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { caseThread } from '../../../api/desk/cases';
import type { Thread } from '../../../api/desk/threads';
import { Text, useText } from '../../../i18n/text';
import { MergedThread, useThreadTitle } from '../../../report/threads/MergedThread';

interface Props {
  agentId: string;
  thread: Thread;
}

/** Opens a thread on the page of cases. That page keeps its list. */
export function CaseLink({ threadId, children }: { threadId: string; children: ReactNode }): ReactNode {
  return (
    <Link to="/cases" search={({ view, of, tag }) => ({ view, of, tag, thread: threadId })}>
      {children}
    </Link>
  );
}

/** Says where a thread was merged or split, and that its sender is blocked. */
export function ThreadLinks({ agentId, thread }: Props): ReactNode {
  const t = useText();
  const { targetThreadId, mergedThreadIds, sourceThreadId, splitThreadIds } = thread;
  const line = (id: 'merge.into' | 'split.from' | 'split.into', threadId: string) =>
    threadId && (
      <p key={`${id} ${threadId}`}>
        <Text id={id} values={{ thread: <TitledLink agentId={agentId} threadId={threadId} /> }} />
      </p>
    );
  return (
    <div className="small thread-links">
      {line('merge.into', targetThreadId)}
      {mergedThreadIds.length > 0 && <p>{t('merge.count', { count: mergedThreadIds.length })}</p>}
      {line('split.from', sourceThreadId)}
      {splitThreadIds.map((it) => line('split.into', it))}
      {thread.customer?.blocked && <p className="missed">{t('block.blocked')}</p>}
    </div>
  );
}

function TitledLink({ agentId, threadId }: { agentId: string; threadId: string }): ReactNode {
  const t = useText();
  const titleOf = useThreadTitle();
  const thread = useQuery(caseThread(agentId, threadId).messages).data?.thread;
  return <CaseLink threadId={threadId}>{thread ? titleOf(thread) : t('merge.otherThread')}</CaseLink>;
}

/** The messages of the threads that are merged into a thread. */
export function MergedThreads({ thread, ...props }: Props & { agentName: (id: string) => string }): ReactNode {
  return thread.mergedThreadIds.map((it) => <MergedCase key={it} threadId={it} {...props} />);
}

function MergedCase(props: { agentId: string; threadId: string; agentName: (id: string) => string }): ReactNode {
  const { agentId, threadId, agentName } = props;
  const { messages, source } = useMemo(() => caseThread(agentId, threadId), [agentId, threadId]);
  const link = (title: string) => <CaseLink threadId={threadId}>{title}</CaseLink>;
  return <MergedThread read={useQuery(messages)} {...{ source, agentName, link }} />;
}
