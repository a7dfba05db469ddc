/** What an agent does about a thread as a whole, on the page of cases and at the desk. */

import { useQueryClient } from '@tanstack/react-query';
import { lazy, useRef, useState, type ReactNode } from 'react';

import { randomId } from '../../../api/attachments';
import { CASE_LISTS_KEY } from '../../../api/desk/caseCounts';
import { CASE_THREAD_KEY, caseThread } from '../../../api/desk/cases';
import type { Thread, ThreadMessage } from '../../../api/desk/threads';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { addressOf, forwardedSender, isSplittable } from './threadFacts';
import { CaseLink } from './ThreadLinks';

const MergeFields = lazy(() => import('../search/MergeFields').then((it) => ({ default: it.MergeFields })));

interface Props {
  agentId: string;
  thread: Thread;
}

const senderOf = (thread: Thread) => phone(addressOf(thread)) || thread.customer?.name;

/** These actions change two threads or all of a customer's, and a refusal too can mean that the screen is out of date. */
function useRefresh(agentId: string): () => Promise<unknown> {
  const queries = useQueryClient();
  const invalidate = (name: string) => queries.invalidateQueries({ queryKey: [name, agentId] });
  return () => {
    void invalidate(CASE_LISTS_KEY);
    return Promise.all([invalidate(CASE_THREAD_KEY), invalidate('desk thread')]);
  };
}

/** The buttons that merge or separate a thread, change its customer, and block its sender. */
export function ThreadActions({ agentId, thread, messages }: Props & { messages: ThreadMessage[] }): ReactNode {
  const t = useText();
  const refresh = useRefresh(agentId);
  const control = caseThread(agentId, thread.threadId);
  const { customer, targetThreadId } = thread;
  const changeCustomer = (fields: FormData) =>
    control.changeCustomer(String(fields.get('address')).trim(), String(fields.get('name')).trim()).finally(refresh);
  const forwarded = forwardedSender(messages);
  const suggested = forwarded && forwarded !== customer?.address ? { address: forwarded, name: '' } : customer;
  const blocked = Boolean(customer?.blocked);
  const sender = senderOf(thread) || t('thread.visitor');
  return (
    <>
      {/* Both are one element to React, so the button keeps the focus when one becomes the other. */}
      {targetThreadId ? (
        <Action
          title={t('merge.separate')}
          effect={t('merge.separateEffect')}
          signed={false}
          act={() => control.unmerge().finally(refresh)}
        />
      ) : (
        <Action
          title={t('merge.open')}
          confirm={t('merge.confirm')}
          effect={t('merge.effect')}
          signed={false}
          act={(_, fields) => control.merge(String(fields.get('target'))).finally(refresh)}
        >
          <MergeFields agentId={agentId} thread={thread} />
        </Action>
      )}
      {thread.inboxKind === 'email' && !targetThreadId && (
        <Action
          title={t('customer.change')}
          effect={t('customer.changeEffect')}
          signed={false}
          act={(_, fields) => changeCustomer(fields)}
        >
          <label>
            {t('customer.address')}
            <input
              name="address"
              type="email"
              required
              maxLength={254}
              defaultValue={suggested?.address}
              autoComplete="off"
            />
          </label>
          <label>
            {t('mail.recipientName')}
            <input name="name" maxLength={100} defaultValue={suggested?.name} autoComplete="off" />
          </label>
        </Action>
      )}
      <Action
        title={t(blocked ? 'block.undo' : 'block.sender')}
        effect={t(blocked ? 'block.undoEffect' : 'block.effect', { sender })}
        signed={false}
        act={() => control.block(!blocked).finally(refresh)}
      />
    </>
  );
}

/** Opens a case with the copy of an e-mail, and then offers a link to it. */
export function SplitMail({ agentId, thread, of }: Props & { of: ThreadMessage }): ReactNode {
  const t = useText();
  const refresh = useRefresh(agentId);
  const [opened, setOpened] = useState<Thread>();
  const attempt = useRef({ subject: '', commandId: '' });
  const split = async (fields: FormData) => {
    const subject = String(fields.get('subject')).trim();
    // The same request again, after a lost answer, opens no second thread.
    if (subject !== attempt.current.subject) attempt.current = { subject, commandId: `cmd_${randomId()}` };
    const answer = await caseThread(agentId, thread.threadId)
      .split(of.number, subject, attempt.current.commandId)
      .finally(refresh);
    attempt.current.subject = '';
    setOpened(answer.thread);
  };
  if (!isSplittable(thread, of)) return null;
  return (
    <>
      <Action title={t('split.open')} effect={t('split.effect')} signed={false} act={(_, fields) => split(fields)}>
        <label>
          {t('desk.subject')}
          <input name="subject" required pattern=".*\S.*" maxLength={200} autoComplete="off" />
        </label>
      </Action>
      <span role="status">{opened && <CaseLink threadId={opened.threadId}>{t('split.show')}</CaseLink>}</span>
    </>
  );
}

/** Completes a contact as spam, and blocks its sender if the agent asks for that. */
export function CompleteAsSpam({ agentId, thread, complete }: Props & { complete: () => Promise<unknown> }): ReactNode {
  const t = useText();
  const refresh = useRefresh(agentId);
  const act = async (fields: FormData) => {
    // The block comes first: the dialog ends with the contact, and could not show a later refusal.
    if (fields.has('block')) await caseThread(agentId, thread.threadId).block(true).finally(refresh);
    await complete();
  };
  const sender = senderOf(thread) || t('thread.visitor');
  return (
    <Action title={t('desk.spam')} confirm={t('block.complete')} signed={false} act={(_, fields) => act(fields)}>
      {thread.customer?.blocked ? (
        <p>{t('block.blocked')}</p>
      ) : (
        <>
          <label className="choice">
            <input name="block" type="checkbox" /> {t('block.sender')}
          </label>
          <p className="small quiet">{t('block.effect', { sender })}</p>
        </>
      )}
    </Action>
  );
}
