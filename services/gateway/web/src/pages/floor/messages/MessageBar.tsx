import './messageBar.css';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';
import { createPortal } from 'react-dom';

import { agentMessagesQuery, confirmAgentMessage, type AgentMessage } from '../../../api/desk/agentMessages';
import { notify } from '../../../app/agent/notify';
import { may, useSession } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';

/** A click that comes sooner was meant for what stood in the message's place. */
const CONFIRMABLE_AFTER_MS = 700;

/** The agent's oldest unread message, in a strip below every page. */
export function MessageBar({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const who = useSession();
  // A user at another agent's desk cannot confirm that agent's messages. A key can.
  const enabled = may(who, 'handle') && (who.agentId === agentId || !who.expiresAtMs);
  const unread = useQuery({ ...agentMessagesQuery(agentId, 'unread'), enabled }).data ?? [];
  const [oldest, newest] = [unread[0], unread.at(-1)];
  const tag = newest && `message ${agentId} ${newest.number}`;
  const [title, sender] = [t('agentMessage.received'), newest?.senderName ?? ''];
  useEffect(() => (tag ? notify({ tag, title, body: sender, onClick: () => {} }) : undefined), [tag, title, sender]);
  return createPortal(
    <div aria-live="polite">
      {oldest && <UnreadMessage agentId={agentId} message={oldest} moreCount={unread.length - 1} />}
    </div>,
    document.body,
  );
}

function UnreadMessage(props: { agentId: string; message: AgentMessage; moreCount: number }): ReactNode {
  const { agentId, message, moreCount } = props;
  const t = useText();
  const { dayTime } = useFormats();
  const queries = useQueryClient();
  const [settledNumber, setSettledNumber] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettledNumber(message.number), CONFIRMABLE_AFTER_MS);
    return () => clearTimeout(timer);
  }, [message.number]);
  const confirming = useMutation({
    mutationFn: () => confirmAgentMessage(agentId, message.number),
    onSuccess: () => queries.invalidateQueries(agentMessagesQuery(agentId, 'unread')),
  });
  const confirmable = settledNumber === message.number && !confirming.isPending;
  return (
    <section className="message-bar" aria-label={t('agentMessage.received')}>
      <div>
        <b className="cut">{message.senderName || t('role.supervisor')}</b>
        <p className="small">
          {dayTime(message.sentAtMs)}
          {moreCount > 0 && ` · ${t('agentMessage.more', { count: moreCount })}`}
        </p>
      </div>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- a long text scrolls, also by keyboard */}
      <div key={message.number} className="message-bar-text" tabIndex={0}>
        <Failed of={confirming} />
        {message.text || t('agentMessage.lost')}
      </div>
      <button type="button" aria-disabled={!confirmable} onClick={() => confirmable && confirming.mutate()}>
        {t('agentMessage.confirm')}
      </button>
    </section>
  );
}
