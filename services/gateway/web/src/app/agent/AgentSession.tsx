import { useQuery } from '@tanstack/react-query';
import { Link, useMatches } from '@tanstack/react-router';
import { useEffect, type ReactNode } from 'react';

import { desk, drafts, KEEP_MS, useAgent } from '../../api/desk/desk';
import { RETRY_MS } from '../../api/desk/wrapUpDrafts';
import { useText } from '../../i18n/text';
import { CallBar, ContactBar } from '../../pages/desk/call/CallBar';
import { useLine } from '../../pages/desk/call/line';
import { contactSlots } from '../../pages/staff/activity';
import { useMay } from '../session';

/** The agent's session, whatever page is open: it keeps the lease, saves unsaved notes, and shows the present contact. */
export function AgentSession({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const { agent, error } = useAgent(agentId, useMay('supervise'));
  const sessionId = agent?.sessionId ?? '';
  useQuery({
    queryKey: ['keep', agentId, sessionId],
    queryFn: () => desk.keep(agentId, sessionId),
    enabled: sessionId !== '',
    refetchInterval: ({ state }) => (state.data?.expiresAtMs === '0' ? false : KEEP_MS),
    refetchIntervalInBackground: true,
  });
  useEffect(() => {
    const timer = setInterval(() => drafts.retry(agentId), RETRY_MS);
    return () => clearInterval(timer);
  }, [agentId]);
  const atDesk = useMatches({
    select: (matches) => matches.some((it) => it.routeId === '/desk' && (it.search.agent ?? agentId) === agentId),
  });
  const line = useLine(agent);
  const slot = contactSlots(agent)[0];
  if (atDesk) return null;
  const back = (
    <Link to="/desk" search={{ agent: agentId }}>
      {t('desk.back')}
    </Link>
  );
  if (line) return <CallBar of={{ ...line, error: line.error ?? error }}>{back}</CallBar>;
  return slot && <ContactBar of={slot}>{back}</ContactBar>;
}
