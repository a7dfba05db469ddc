import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useRef, type ReactNode } from 'react';

import { randomId } from '../../api/attachments';
import { mailboxesQuery, startMailThread } from '../../api/desk/cases';
import { Problem } from '../../api/problem';
import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Refusal } from '../../parts/Why';
import { setCaseRequest } from './requests';
import { useCaseClient } from './useCaseClient';

/** Other pages get some of these reasons too, and mean other things by them. */
const REFUSALS = {
  TEXT_TOO_LONG: 'mail.fieldTooLong',
  NOT_FOUND: 'mail.mailboxGone',
  CHANNEL_NOT_SERVED: 'mail.refusal.CHANNEL_NOT_SERVED',
  BAD_ADDRESS: 'mail.refusal.BAD_ADDRESS',
  NOT_MAIL: 'mail.refusal.NOT_MAIL',
} as const;

/** Opens a thread with a customer that has not written. The agent's session accepts its offer, as after “Work on it”. */
export function NewMail({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const navigate = useNavigate({ from: '/cases' });
  const client = useCaseClient();
  const mailboxes = useQuery(mailboxesQuery(agentId)).data?.mailboxes ?? [];
  const attempt = useRef({ content: '', commandId: '' });
  const start = async (fields: FormData) => {
    const value = (name: string) => String(fields.get(name)).trim();
    const mail = { inboxId: value('inbox'), address: value('address'), name: value('name'), subject: value('subject') };
    // The same request again, after a lost answer, opens no second thread.
    const content = JSON.stringify(mail);
    if (content !== attempt.current.content) attempt.current = { content, commandId: `cmd_${randomId()}` };
    const { threadId, contactId, waitsUntilMs } = await startMailThread(agentId, {
      ...mail,
      commandId: attempt.current.commandId,
    }).catch((error: unknown) => {
      const refusal = error instanceof Problem && REFUSALS[error.reason as keyof typeof REFUSALS];
      throw refusal ? new Refusal(t(refusal)) : error;
    });
    attempt.current.content = '';
    // The thread's pane says what the offer waits for.
    await navigate({ search: (search) => ({ ...search, thread: threadId }) });
    setCaseRequest(agentId, threadId, { contactId, waitsUntil: Number(waitsUntilMs) || Date.now() });
  };
  if (mailboxes.length === 0) return null;
  return (
    <Action title={t('mail.new')} effect={t('mail.newEffect')} signed={false} act={(_, fields) => start(fields)}>
      <label>
        {t('mail.mailbox')}
        <select name="inbox" defaultValue={mailboxes.find((it) => it.companyId === client)?.inboxId}>
          {mailboxes.map((it) => (
            <option key={it.inboxId} value={it.inboxId}>
              {it.companyName} · {it.address}
            </option>
          ))}
        </select>
      </label>
      <label>
        {t('mail.recipient')}
        <input name="address" type="email" required maxLength={254} autoComplete="off" />
      </label>
      <label>
        {t('mail.recipientName')}
        <input name="name" maxLength={100} autoComplete="off" />
      </label>
      <label>
        {t('desk.subject')}
        <input name="subject" required pattern=".*\S.*" maxLength={300} autoComplete="off" />
      </label>
    </Action>
  );
}
