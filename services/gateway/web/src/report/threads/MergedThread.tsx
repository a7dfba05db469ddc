import type { ReactNode } from 'react';

import type { MessageSource, Thread, Transcript } from '../../api/desk/threads';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { Late, type Read } from '../../parts/Late';
import { Messages } from './Messages';

/** Names a thread by its case and its subject, or else by its customer. */
export function useThreadTitle(): (of: Thread) => string {
  const t = useText();
  return ({ case: ownCase, subject, customer, inboxKind }) =>
    [
      ownCase ? t('case.number', { number: ownCase.caseNumber }) : t('thread.channel', { kind: inboxKind }),
      ownCase?.title || subject || phone(customer?.name ?? ''),
    ]
      .filter(Boolean)
      .join(' · ');
}

interface Props {
  read: Read & { data: Transcript | undefined };
  source: MessageSource;
  agentName: (agentId: string) => string;
  /** Makes the thread's title a link to it. */
  link: (title: string) => ReactNode;
}

/** The messages of a merged thread, above those of its target. */
export function MergedThread({ read, source, agentName, link }: Props): ReactNode {
  const t = useText();
  const titleOf = useThreadTitle();
  const { thread, messages = [] } = read.data ?? {};
  return (
    <div className="merged-thread" role="group" aria-label={t('merge.thread')}>
      <p className="small">
        <b>{t('merge.thread')}</b> {thread && link(titleOf(thread))}
      </p>
      <Late of={read} />
      {thread && <Messages {...{ thread, messages, source, agentName }} />}
    </div>
  );
}
