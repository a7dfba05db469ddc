import { useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';

import { atDeskQuery, type Slot } from '../../api/desk/desk';
import { RETRY_MS } from '../../api/desk/wrapUpDrafts';
import { isConnected, isVoice } from '../staff/activity';

/** Reporting hears of a change a moment after the desk. For this long after one, the desk asks often. */
export const SETTLE_MS = 3000;
const EAGER_MS = 500;
const CONSULTING_MS = 1000;
/** A phone's keys and other tabs change the recording too. */
const CALL_MS = 5000;

/** The open contact as reporting knows it. Call `changed` after a command, so that its effect shows soon. */
export function useContact(agentId: string, slot: Slot) {
  const [commandCount, setCommandCount] = useState(0);
  const change = `${slot.activity} ${commandCount}`;
  const [settled, setSettled] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettled(change), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [change]);
  const read = useQuery({
    ...atDeskQuery(agentId, slot.contactId),
    refetchInterval: ({ state: { data, error } }) => {
      if (error) return RETRY_MS;
      if (settled !== change) return EAGER_MS;
      if (!isVoice(slot) || !isConnected(slot)) return false;
      return data?.consultationState === 'CONSULTATION_STATE_UNSPECIFIED' ? CALL_MS : CONSULTING_MS;
    },
  });
  return { read, changed: () => setCommandCount((count) => count + 1) };
}
