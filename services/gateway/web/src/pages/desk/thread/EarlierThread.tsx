import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { deskThread } from '../../../api/desk/threads';
import { Late } from '../../../parts/Late';
import { Messages } from '../../../report/threads/Messages';

/** Another thread on the customer's timeline. */
export function EarlierThread(props: {
  agentId: string;
  contactId: string;
  threadId: string;
  agentName: (id: string) => string;
}): ReactNode {
  const { agentId, contactId, threadId, agentName } = props;
  const { messages, source } = useMemo(() => deskThread(agentId, contactId, threadId), [agentId, contactId, threadId]);
  const read = useQuery(messages);
  if (!read.data?.thread) return <Late of={read} />;
  return <Messages thread={read.data.thread} messages={read.data.messages} source={source} agentName={agentName} />;
}
