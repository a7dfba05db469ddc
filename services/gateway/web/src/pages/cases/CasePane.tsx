import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useEffectEvent, useMemo, type ReactNode } from 'react';

import { CASE_LISTS_KEY } from '../../api/desk/caseCounts';
import { CASE_THREAD_KEY, caseThread, type CaseChange, type CaseRow } from '../../api/desk/cases';
import type { Thread } from '../../api/desk/threads';
import { useNames } from '../../api/names';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Messages } from '../../report/threads/Messages';
import { SplitMail, ThreadActions } from './actions/ThreadActions';
import { MergedThreads, ThreadLinks } from './actions/ThreadLinks';
import { AssignCase, CaseFacts, CaseStatus, CaseTags, EditCase, SetDueTime, SnoozeCase } from './CaseControls';
import { unlessClosed } from './timing';
import { WorkOnCase } from './WorkOnCase';

const revisionOf = (of: CaseRow | Thread): string => `${of.state} ${of.lastMessageAtMs} ${of.case?.changedAtMs}`;

/** On a narrow screen the pane replaces the list, and with it the link that had the focus. */
function keepFocus(pane: HTMLElement | null): void {
  if (pane && !document.activeElement?.checkVisibility()) pane.focus();
}

/** A thread with its case. `row` is absent while the open list does not have it. */
export function CasePane(props: { agentId: string; threadId: string; row: CaseRow | undefined }): ReactNode {
  const { agentId, threadId, row } = props;
  const t = useText();
  const [name, queries] = [useNames(), useQueryClient()];
  const control = useMemo(() => caseThread(agentId, threadId), [agentId, threadId]);
  const read = useQuery(control.messages);
  const { data } = read;
  const thread = data?.thread;

  // The list is polled, and tells when the thread has changed.
  const listed = row && revisionOf(row);
  const follow = useEffectEvent((revision: string) => {
    // A message in a merged thread changes the case of its target, so those threads are read again too.
    if (thread && revision !== revisionOf(thread))
      void queries.invalidateQueries({ queryKey: [CASE_THREAD_KEY, agentId] }, { cancelRefetch: false });
  });
  useEffect(() => {
    if (listed) follow(listed);
  }, [listed]);

  // A refusal too can mean that the screen is out of date.
  const refresh = () => {
    void queries.invalidateQueries({ queryKey: [CASE_LISTS_KEY] });
    return queries.invalidateQueries({ queryKey: control.messages.queryKey });
  };
  const live = unlessClosed(thread?.case);
  const change = (it: CaseChange) => control.change({ ...it, caseNumber: live?.caseNumber ?? '0' }).finally(refresh);
  const subject = thread?.case?.title || thread?.subject;
  const erased = thread?.state === 'THREAD_STATE_ERASED';
  const agentName = (id: string) => (id === agentId ? t('thread.you') : name(id));
  const about = thread && [
    t('thread.channel', { kind: thread.inboxKind }),
    thread.case && t('case.number', { number: thread.case.caseNumber }),
    thread.case && !live && t('case.status', { status: 'closed' }),
  ];
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the pane scrolls and may hold no control
    <section ref={keepFocus} className="pane case-pane" aria-label={t('thread.title')} tabIndex={0}>
      <Link from="/cases" search={(search) => ({ ...search, thread: undefined })} className="case-back">
        {t('cases.backToList')}
      </Link>
      <Late of={read} />
      {data && thread && (
        <>
          <header>
            <div className="heading">
              <div className="case-title">
                <h2>{data.companyName}</h2>
                <span className="quiet">{about?.filter(Boolean).join(' · ')}</span>
              </div>
              {live && (
                <div className="acts">
                  <CaseStatus of={live} change={change} />
                  <SnoozeCase of={live} change={change} />
                  <AssignCase of={live} change={change} agentId={agentId} />
                </div>
              )}
            </div>
            <div className="heading">
              {subject && <h3 dir="auto">{subject}</h3>}
              <p className="small quiet">
                <bdi>{phone(thread.customer?.name || row?.customerName || '')}</bdi>
                {live && <CaseFacts of={live} agentId={agentId} ownerName={data.ownerName} />}
              </p>
            </div>
            <ThreadLinks agentId={agentId} thread={thread} />
            {!erased && (
              <div className="acts case-edits">
                {live && <CaseTags of={live} change={change} />}
                {live && <SetDueTime of={live} change={change} />}
                {!thread.targetThreadId && <EditCase thread={thread} change={change} />}
                <ThreadActions agentId={agentId} thread={thread} messages={data.messages} />
              </div>
            )}
          </header>
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls and may hold no control */}
          <div className="case-messages" tabIndex={0}>
            <div>
              <MergedThreads {...{ agentId, thread, agentName }} />
              <Messages
                thread={thread}
                messages={data.messages}
                source={control.source}
                agentName={agentName}
                mailActions={(of) => <SplitMail {...{ agentId, thread, of }} />}
              />
            </div>
          </div>
          {!erased && (
            <WorkOnCase
              {...{ agentId, threadId, refresh }}
              work={control.work}
              colleague={data.servingAgentId === agentId ? '' : data.servingAgentName}
            />
          )}
        </>
      )}
    </section>
  );
}
