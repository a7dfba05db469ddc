import { useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';

import { atDeskQuery, type Slot } from '../../../api/desk/desk';
import { RETRY_MS } from '../../../api/desk/wrapUpDrafts';

/** Reporting hears of a change a moment after the desk. For this long after one, the desk asks every second. */
const SETTLE_MS = 3000;
const EAGER_MS = 1000;

/** The open contact as reporting knows it. */
export function useContact(agentId: string, { contactId, activity }: Slot) {
  const [settled, setSettled] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettled(activity), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [activity]);
  return useQuery({
    ...atDeskQuery(agentId, contactId),
    refetchInterval: ({ state }) => (state.error ? RETRY_MS : settled !== activity && EAGER_MS),
  });
}
