import { useQuery } from '@tanstack/react-query';

import { atDeskQuery, desk } from '../../../api/desk/desk';

/** The contacts whose CRM page this tab has opened. */
const opened = new Set<string>();

/** Returns the function that opens a contact's CRM page, once. Browsers allow that only inside a click. */
export function useScreenPop(agentId: string, contactId = ''): () => void {
  const url = useQuery({ ...atDeskQuery(agentId, contactId), enabled: contactId !== '' }).data?.screenPopUrl;
  return () => {
    if (!url || opened.has(contactId)) return;
    opened.add(contactId);
    window.open(url, '_blank', 'noreferrer');
  };
}

/** Returns the function that accepts a digital contact, with its screen pop. */
export function useAccept(agentId: string, contactId = ''): () => Promise<unknown> {
  const screenPop = useScreenPop(agentId, contactId);
  return () => {
    screenPop();
    return desk.take(agentId, contactId);
  };
}
