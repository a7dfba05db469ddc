import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useEffect, useEffectEvent, useState, type ReactNode } from 'react';

import { atDeskQuery, type AtDesk, type Slot } from '../../api/desk/desk';
import { useWork } from '../../api/desk/work';
import { useNames } from '../../api/names';
import type { Agent } from '../../api/operator';
import { useText } from '../../i18n/text';
import { messageTag, openSlot } from '../../pages/desk/openWork';
import { contactSlots, INTERNAL_CALL, isConnected, isVoice, liveCall, slotState } from '../../pages/staff/activity';
import { useSlotStatus } from '../../pages/staff/AgentState';
import { usePhone } from '../../phone/store';
import { Tabs } from '../../phone/tabs';
import { markSeen } from './noticeTags';
import { noticeSound, notify } from './notify';

/** An alert waits at most this long for reporting to describe the contact. */
const DESCRIBED_MS = 1000;

/** Announces the agent's offers, and the customers' new messages. It draws nothing. */
export function WorkAlerts({ agent, hasPhone }: { agent: Agent; hasPhone: boolean }): ReactNode {
  const t = useText();
  const status = useSlotStatus();
  const slots = contactSlots(agent);
  const items = useWork(agent.agentId, !slots.every(isVoice)).all;
  useCallVolume(agent, hasPhone);
  useEffect(() => {
    // The offer's alert stands for the messages that came before it was accepted.
    for (const item of items ?? []) if (item.offered) markSeen(messageTag(item));
  }, [items]);
  return slots.map((slot) => {
    const alert = (tag: string, title: string) => <Alert key={tag} {...{ agent, slot, tag, title }} />;
    if (slotState(slot) === 'ringing') return alert(slot.offerId, status(slot));
    const item = items?.find((it) => it.contactId === slot.contactId);
    const waiting = item && isConnected(slot) && Number(item.unansweredSinceMs) > 0;
    return waiting && alert(messageTag(item), t('alerts.message'));
  });
}

/** One notification, which is open while this is mounted. */
function Alert({ agent, slot, tag, title }: { agent: Agent; slot: Slot; tag: string; title: string }): ReactNode {
  const [name, navigate] = [useNames(), useNavigate()];
  const { data, isPending } = useQuery({ ...atDeskQuery(agent.agentId, slot.contactId), refetchOnMount: false });
  const [late, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), DESCRIBED_MS);
    return () => clearTimeout(timer);
  }, []);
  const open = useEffectEvent(() => {
    openSlot(slot, liveCall(agent));
    void navigate({ to: '/desk', search: { agent: agent.agentId } });
  });
  const words = useEffectEvent(() => ({
    title,
    body: `${data?.companyName || name(slot.companyId)} · ${data?.queueName || name(slot.queueId)}`,
  }));
  const [due, own] = [late || !isPending, placedBy(agent.agentId, data?.contact)];
  useEffect(() => {
    if (own) return markSeen(tag);
    return due ? notify({ tag, ...words(), onClick: () => open() }) : undefined;
  }, [tag, due, own]);
  return null;
}

/** A call that the agent places rings the agent's phone first, but is no new work. */
const placedBy = (agentId: string, contact: AtDesk['contact']): boolean =>
  contact?.origin === 'manual_outbound' &&
  contact.queueSegments.every((it) => it.entry === 'outbound') &&
  contact.agentSegments.every((it) => it.agentId === agentId);

/** Keeps alerts silent while the browser phone rings, in whichever tab, and soft during a call on any phone. */
function useCallVolume(agent: Agent, hasPhone: boolean): void {
  const [{ agentId }, slot, state] = [agent, liveCall(agent), usePhone().call?.state];
  const ringing = state === 'ringing' || (slot !== undefined && !isConnected(slot));
  const talking = Boolean(state ?? slot) || agent.reason === INTERNAL_CALL;
  useEffect(() => {
    if (!hasPhone) return undefined;
    const before = noticeSound.volume;
    noticeSound.volume = async () => {
      if (!ringing) return talking ? 'soft' : 'normal';
      const locks = await navigator.locks?.query();
      return locks?.held?.some((it) => it.name === new Tabs(agentId).lockName) ? 'off' : 'normal';
    };
    return () => void (noticeSound.volume = before);
  }, [agentId, hasPhone, ringing, talking]);
}
