import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useMemo } from 'react';

import type { Slot } from '../../../api/desk/desk';
import { deskThread } from '../../../api/desk/threads';
import type { WorkItem } from '../../../api/desk/work';
import { isVoice, slotState } from '../../staff/activity';

/** The thread of the open contact, read again whenever the stream says that it changed. A call has none. */
export function useThread(agentId: string, slot: Slot, item: WorkItem | undefined) {
  const control = useMemo(() => deskThread(agentId, slot.contactId), [agentId, slot.contactId]);
  // During the wrap-up the contact has left the stream, and only asking tells whether it had a thread.
  const enabled = item ? item.threadId !== '' : !isVoice(slot) && slotState(slot) === 'wrapUp';
  const read = useQuery({ ...control.messages, enabled });
  const queries = useQueryClient();
  const revision = item?.threadId && `${item.revision} ${item.lastNumber} ${item.offered}`;
  useEffect(() => {
    // A request under way may have been answered before the change.
    const { queryKey } = control.messages;
    if (revision) void queries.cancelQueries({ queryKey }).then(() => queries.invalidateQueries({ queryKey }));
  }, [revision, control, queries]);
  return { control, read, threaded: Boolean(item?.threadId || read.data) };
}
