import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import {
  threadQuery,
  transcriptQuery,
  transcriptSource,
  type Thread,
  type ThreadMessage,
} from '../../api/desk/threads';
import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { MergedThread } from './MergedThread';
import { Messages, wordOf } from './Messages';

/** The thread of a digital contact. Only the operator's staff get its internal notes. */
export function Transcript({
  company,
  contact,
  found,
}: {
  company: string;
  contact: string;
  found?: string;
}): ReactNode {
  const read = useQuery({ ...transcriptQuery(company, contact, useMay('supervise')), enabled: useMay('threads') });
  const { thread, messages = [] } = read.data ?? {};
  // A contact whose text is in another system has no thread.
  if (!thread) return !absent(read.error) && <Late of={read} />;
  return <ThreadMessages thread={thread} messages={messages} found={found} />;
}

export function ThreadMessages(props: { thread: Thread; messages: ThreadMessage[]; found?: string }): ReactNode {
  const { thread } = props;
  const t = useText();
  const name = useNames(thread.companyId);
  const { customer, case: ownCase } = thread;
  const about = [
    t('thread.channel', { kind: thread.inboxKind }),
    customer?.name,
    ownCase &&
      `${t('case.number', { number: ownCase.caseNumber })}: ${t('case.status', { status: wordOf(ownCase.status) })}`,
    ...new Set([ownCase?.title, thread.inboxKind !== 'email' && thread.subject]),
  ];
  return (
    <section className="transcript" aria-label={t('thread.transcript')}>
      <h2>{t('thread.transcript')}</h2>
      <p className="quiet">{about.filter(Boolean).join(' · ')}</p>
      {thread.targetThreadId && (
        <p>
          <Link to="/$company/threads/$thread" params={{ company: thread.companyId, thread: thread.targetThreadId }}>
            {t('merge.intoOther')}
          </Link>
        </p>
      )}
      {thread.mergedThreadIds.map((id) => (
        <MergedTranscript key={id} of={{ companyId: thread.companyId, threadId: id }} agentName={name} />
      ))}
      <Messages {...props} source={transcriptSource(thread)} agentName={name} />
    </section>
  );
}

function MergedTranscript(props: {
  of: Pick<Thread, 'companyId' | 'threadId'>;
  agentName: (agentId: string) => string;
}): ReactNode {
  const { of, agentName } = props;
  const read = useQuery(threadQuery(of.companyId, of.threadId));
  const link = (title: string) => (
    <Link to="/$company/threads/$thread" params={{ company: of.companyId, thread: of.threadId }}>
      {title}
    </Link>
  );
  return <MergedThread {...{ read, agentName, link }} source={transcriptSource(of)} />;
}
