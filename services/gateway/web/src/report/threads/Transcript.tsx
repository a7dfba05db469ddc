import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { transcriptQuery, transcriptSource, type Thread, type ThreadMessage } from '../../api/desk/threads';
import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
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
      <Messages {...props} source={transcriptSource(thread)} agentName={name} />
    </section>
  );
}
