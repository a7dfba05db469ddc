import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { CASE_LISTS_KEY } from '../../../api/desk/caseCounts';
import type { CaseChange } from '../../../api/desk/cases';
import type { DeskThread, Thread, ThreadMessage } from '../../../api/desk/threads';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import {
  AssignCase,
  CaseFacts,
  CaseStatus,
  CaseTags,
  EditCase,
  SetDueTime,
  SnoozeCase,
} from '../../cases/CaseControls';
import { ThreadActions } from '../../cases/actions/ThreadActions';
import { ThreadLinks } from '../../cases/actions/ThreadLinks';
import { unlessClosed } from '../../cases/timing';

interface Props {
  agentId: string;
  control: DeskThread;
  thread: Thread;
  messages: ThreadMessage[];
  serving: boolean;
  write: (text: string) => void;
  changed: () => Promise<unknown>;
}

/** The thread's case. Its status is independent of the contact's end. */
export function CaseBlock({ agentId, control, thread, messages, serving, write, changed }: Props): ReactNode {
  const t = useText();
  const [name, queries] = [useNames(), useQueryClient()];
  const change = async (it: CaseChange) => {
    await control.saveCase(it);
    void queries.invalidateQueries({ queryKey: [CASE_LISTS_KEY] });
    await changed();
  };
  const of = thread.case;
  const live = unlessClosed(of);
  if (!of && !serving) return null;
  return (
    <section className="customer-part case" aria-label={t('case.title')}>
      <div className="spread">
        <b>{of ? t('case.number', { number: of.caseNumber }) : t('case.title')}</b>
        {of && !live && <span className="small quiet">{t('case.status', { status: 'closed' })}</span>}
      </div>
      {of?.title && <p>{of.title}</p>}
      {Number(of?.previousCaseNumber) > 0 && (
        <p className="small quiet">{t('case.follows', { number: of?.previousCaseNumber ?? '' })}</p>
      )}
      {live && (
        <>
          <p className="small quiet">
            <CaseFacts of={live} agentId={agentId} ownerName={name(live.ownerAgentId)} />
          </p>
          <CaseStatus of={live} change={change} readOnly={!serving} />
          <p className="small quiet">{t('case.reopens')}</p>
          <CaseTags of={live} change={change} readOnly={!serving} />
        </>
      )}
      <ThreadLinks agentId={agentId} thread={thread} />
      {serving && (
        <div className="small links">
          {live && (
            <>
              <SnoozeCase of={live} change={change} />
              <AssignCase of={live} change={change} agentId={agentId} />
              <SetDueTime of={live} change={change} />
            </>
          )}
          {!thread.targetThreadId && <EditCase thread={thread} change={change} />}
          {live?.statusToken && (
            <button type="button" onClick={() => write(`${location.origin}/case/${live.statusToken}`)}>
              {t('case.insertLink')}
            </button>
          )}
          <ThreadActions {...{ agentId, thread, messages }} />
        </div>
      )}
    </section>
  );
}
