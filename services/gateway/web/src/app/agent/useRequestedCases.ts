import { useMutation } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useEffect, useEffectEvent } from 'react';

import { desk, type Slot } from '../../api/desk/desk';
import type { Agent } from '../../api/operator';
import { passing } from '../../api/problem';
import { useText } from '../../i18n/text';
import { isWaiting, setCaseRequest, useCaseRequests, type CaseRequest } from '../../pages/cases/requests';
import { openSlot } from '../../pages/desk/openWork';
import { contactSlots, liveCall, slotState } from '../../pages/staff/activity';
import { notify } from './notify';

const RETRY_COUNT_MAX = 3;

/** Accepts the offer of a contact that the agent has asked for, and opens it at the desk. */
export function useRequestedCases(agentId: string, agent: Agent | undefined): void {
  const [t, navigate] = [useText(), useNavigate()];
  const requests = useCaseRequests(agentId);
  const open = (slot: Slot) => {
    // A call, or a text that is being typed, stays on the screen. The contact is in the work list.
    if ((agent && liveCall(agent)) || document.activeElement?.matches('textarea, [contenteditable]')) return;
    openSlot(slot, undefined);
    void navigate({ to: '/desk', search: { agent: agentId } });
  };
  const accepting = useMutation({
    mutationFn: async (slot: Slot) => slotState(slot) === 'ringing' && desk.take(agentId, slot.contactId),
    retry: (count, error) => count < RETRY_COUNT_MAX && passing(error),
    onSuccess: (_, { offerId }) => {
      if (document.hasFocus()) return;
      // The offer was too short for its own alert.
      const notice = { tag: `${offerId} accepted`, title: t('cases.accepted'), body: '', onClick: () => {} };
      window.addEventListener('focus', notify(notice), { once: true });
    },
    // After a failure the desk shows the offer with its buttons.
    onSettled: (_, __, slot) => open(slot),
  });
  const slotOf = ({ contactId }: CaseRequest) => contactSlots(agent).find((it) => it.contactId === contactId);
  const arrived = requests.find(slotOf);
  const accept = useEffectEvent((request: CaseRequest) => {
    const slot = slotOf(request);
    setCaseRequest(agentId, request.threadId);
    if (slot && isWaiting(request, Date.now())) accepting.mutate(slot);
  });
  useEffect(() => {
    if (arrived) accept(arrived);
  }, [arrived]);
}
