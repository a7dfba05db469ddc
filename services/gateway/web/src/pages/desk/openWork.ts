/** The contact that the desk shows. */

import { useEffect } from 'react';

import type { Slot } from '../../api/desk/desk';
import type { WorkItem } from '../../api/desk/work';
import { markSeen } from '../../app/agent/noticeTags';
import { setTabState, useTabState } from './tabState';

const choiceOf = ({ offerId }: Slot, call: Slot | undefined) => ({ offerId, lastCall: call?.offerId ?? '' });

/** The open work item. A new call opens by itself; any other new contact waits in the list. */
export function useOpenSlot(slots: Slot[], call: Slot | undefined): [Slot | undefined, (slot: Slot) => void] {
  const [chosen, setChosen] = useTabState('work', { offerId: '', lastCall: '' });
  const newCall = call && call.offerId !== chosen.lastCall ? call : undefined;
  const open = newCall ?? slots.find((it) => it.offerId === chosen.offerId) ?? slots[0];
  const choose = (slot: Slot) => setChosen(choiceOf(slot, call));
  if (open && (newCall || open.offerId !== chosen.offerId)) choose(open);
  return [open, choose];
}

/** Chooses the open work item from outside the desk. */
export const openSlot = (slot: Slot, call: Slot | undefined): void => setTabState('work', choiceOf(slot, call));

/** The notification tag of the customer's last message. */
export const messageTag = (item: WorkItem): string => `${item.contactId} ${item.lastIncomingNumber}`;

/** The open thread's messages need no alert while its window has the focus. */
export function useSeenMessages(item: WorkItem | undefined): void {
  const tag = item && messageTag(item);
  useEffect(() => {
    const look = () => tag && document.hasFocus() && markSeen(tag);
    look();
    window.addEventListener('focus', look);
    return () => window.removeEventListener('focus', look);
  }, [tag]);
}
