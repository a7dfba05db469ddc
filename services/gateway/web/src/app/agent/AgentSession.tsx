import './phonePlace.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useMatches } from '@tanstack/react-router';
import { useEffect, type ReactNode } from 'react';

import { drafts, heartbeatQuery, useAgent } from '../../api/desk/desk';
import { RETRY_MS } from '../../api/desk/wrapUpDrafts';
import { listeningQuery } from '../../api/floor';
import { useText } from '../../i18n/text';
import { CallBar, ContactBar } from '../../pages/desk/call/CallBar';
import { useLine } from '../../pages/desk/call/line';
import { ListeningBar } from '../../pages/floor/ListeningBar';
import { MessageBar } from '../../pages/floor/messages/MessageBar';
import { contactSlots, slotState, takesCalls } from '../../pages/staff/activity';
import { HeaderPhone } from '../../phone/HeaderPhone';
import { usePhone } from '../../phone/store';
import { useClientFilter } from '../client';
import { may, useMay, useSession } from '../session';
import { useNewsAlert } from './useNewsAlert';
import { useRequestedCases } from './useRequestedCases';
import { WorkAlerts } from './WorkAlerts';

/** The agent's session, whatever page is open: it keeps the lease, saves unsaved notes, and fills the header's phone. */
export function AgentSession({ agentId, hasPhone }: { agentId: string; hasPhone: boolean }): ReactNode {
  const t = useText();
  const { agent, error } = useAgent(agentId, useMay('supervise'));
  useQuery(heartbeatQuery(agentId, agent?.sessionId ?? ''));
  useRequestedCases(agentId, agent);
  useNewsAlert(agentId);
  useEffect(() => {
    const timer = setInterval(() => drafts.retry(agentId), RETRY_MS);
    return () => clearInterval(timer);
  }, [agentId]);
  const atDesk = useMatches({
    select: (matches) => matches.some((it) => it.routeId === '/desk' && (it.search.agent ?? agentId) === agentId),
  });
  const line = useLine(agent);
  const slots = contactSlots(agent);
  const slot = slots.find((it) => slotState(it) === 'ringing') ?? slots[0];
  const [who, client, phone] = [useSession(), useClientFilter(), usePhone()];
  const monitoring = useQuery(listeningQuery(who.agentId === agentId && may(who, 'monitor') ? agentId : ''));
  const listening = monitoring.data;
  // The phone's own buttons take over when the gateway knows nothing of its call, or when its fault needs the bar's room.
  const unknown = !(line ?? listening) || (line?.error ?? error ?? monitoring.error);
  const direct = hasPhone && Boolean(phone.call && (unknown || (!atDesk && (phone.trouble ?? phone.warning))));
  const bar = () => {
    if (listening) return <ListeningBar call={listening} supervisor={agentId} />;
    if (atDesk) return null;
    const back = (
      <Link to="/desk" search={{ agent: agentId, client }} className="bar-link" title={t('desk.back')}>
        {t('desk.back')}
      </Link>
    );
    if (line) return <CallBar of={{ ...line, error: line.error ?? error }}>{back}</CallBar>;
    return slot && <ContactBar of={slot}>{back}</ContactBar>;
  };
  return (
    <>
      {agent && <WorkAlerts agent={agent} hasPhone={hasPhone} />}
      {hasPhone && <HeaderPhone agentId={agentId} offered={Boolean(agent && takesCalls(agent))} controls={direct} />}
      {!direct && bar()}
      <MessageBar agentId={agentId} />
    </>
  );
}
