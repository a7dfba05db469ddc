import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { agentCallbacksQuery } from '../../../api/desk/day';
import { atDeskQuery, type Slot } from '../../../api/desk/desk';
import type { WorkItem } from '../../../api/desk/work';
import { useNames } from '../../../api/names';
import type { Agent } from '../../../api/operator';
import { useNow } from '../../../app/now';
import { phone } from '../../../format/names';
import { Text, useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Since } from '../../../parts/Since';
import { isWebCall } from '../../../report/contacts/caller';
import { isConnected, isVoice, slotState } from '../../staff/activity';
import { useSlotStatus } from '../../staff/AgentState';
import { useLineStatus, type Line } from '../call/line';
import { caseWorkReason } from '../caseWork';
import { Command, shortcutProps } from '../Command';
import { useAccept } from '../contact/screenPop';
import { channelIcon, Icon } from '../Icon';
import { useReplyDraft } from '../thread/replyDrafts';
import { CallCustomer } from './CallCustomer';

/** My day lists all of them. */
const CALLBACK_COUNT_MAX = 2;

interface Props {
  agent: Agent;
  slots: Slot[];
  items: WorkItem[];
  line: Line | undefined;
  open: Slot | undefined;
  choose: (slot: Slot) => void;
}

/** The agent's contacts, and the callbacks that are due next. */
export function WorkList({ agent: { agentId, sessionId }, slots, items, line, open, choose }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const { time, day, dayTime } = useFormats();
  const today = day(useNow(60_000));
  const read = useQuery(agentCallbacksQuery(agentId));
  const callbacks = read.data?.callbacks.filter(
    (it) => !slots.some((slot) => slot.contactId === it.contact?.contactId),
  );
  // Alt A belongs to a ringing call or the open offer first.
  const offers = slots.filter((it) => slotState(it) === 'ringing');
  const next = line?.ringing || offers.some((it) => it === open || isVoice(it)) ? undefined : offers[0];
  const accept = useAccept(agentId, next?.contactId);
  return (
    <section className="work-list" aria-label={t('desk.myWork')}>
      <div className="spread">
        <b>{t('desk.myWork')}</b>
        {sessionId && <CallCustomer agentId={agentId} />}
      </div>
      <ul>
        {slots.map((slot, index) => (
          <li key={slot.offerId}>
            <button
              type="button"
              className="desk-row"
              aria-current={slot === open}
              {...shortcutProps(index < 9 ? `Alt+${index + 1}` : undefined)}
              onClick={() => choose(slot)}
            >
              <Summary
                agentId={agentId}
                slot={slot}
                item={items.find((it) => it.contactId === slot.contactId)}
                line={line?.slot === slot ? line : undefined}
              />
            </button>
            {slot === next && (
              <Command
                title={t('desk.takeAndOpen')}
                className="small accept"
                shortcut="Alt+A"
                act={() => accept().then(() => choose(slot))}
              />
            )}
          </li>
        ))}
        {callbacks?.slice(0, CALLBACK_COUNT_MAX).map(({ contact, dueAtMs }) => (
          <li key={contact?.contactId}>
            <Link to="/my-day" search={{ agent: agentId }} className="desk-row">
              <Icon of="clock" />
              <b className="cut">{phone(contact?.caller ?? '')}</b>
              <span className="small">{day(dueAtMs) === today ? time(dueAtMs) : dayTime(dueAtMs)}</span>
              <span className="cut small quiet">
                {name(contact?.companyId ?? '')} · {t('myDay.callback')}
              </span>
              <span className="cut small">{contact?.about?.subject}</span>
            </Link>
          </li>
        ))}
      </ul>
      <Late of={read} />
    </section>
  );
}

interface SummaryProps {
  agentId: string;
  slot: Slot;
  item: WorkItem | undefined;
  /** Present while the contact is a live call. */
  line: Line | undefined;
}

function Summary({ agentId, slot, item, line }: SummaryProps): ReactNode {
  const t = useText();
  const draft = useReplyDraft(`${agentId} ${slot.contactId}`);
  const name = useNames();
  const status = useSlotStatus();
  const lineStatus = useLineStatus();
  const { data } = useQuery(atDeskQuery(agentId, slot.contactId));
  const client = data?.companyName || name(slot.companyId);
  const own = data?.contact?.agentSegments.findLast((it) => it.agentId === agentId);
  const thread = item?.threadId ? item : undefined;
  const webCall = data?.contact && isWebCall(data.contact) && t('caller.web');
  const anonymous = thread?.inboxKind === 'web_chat' ? t('thread.visitor') : webCall;
  const title =
    phone(thread?.customerName || data?.contact?.caller || '') || anonymous || data?.contact?.about?.subject;
  const served = isConnected(slot) ? thread : undefined;
  const waitingSince = Number(served?.unansweredSinceMs ?? 0);
  const reason = caseWorkReason(item);
  const latest = ({ customerTyping, lastKind, preview }: WorkItem) => {
    if (customerTyping) return t('thread.typingShort');
    if (draft.reply || draft.hiddenTab.body.reply) return t('thread.yourDraft');
    return t('thread.preview', { kind: lastKind, text: preview || t('thread.file') });
  };
  return (
    <>
      <Icon of={channelIcon(slot.channel)} />
      <b className="cut">{title || client}</b>
      <span className={served && !waitingSince ? 'small quiet' : 'small'}>
        {served && !waitingSince && !reason && t('thread.theirTurn')}
        {waitingSince > 0 && <Text id="thread.waiting" values={{ time: <Since at={waitingSince} /> }} />}
        {!thread && own && isConnected(slot) && <Since at={own.beganAtMs} />}
      </span>
      <span className="cut small quiet">
        {client} · {data?.queueName || name(slot.queueId)}
      </span>
      <span className={slotState(slot) === 'ringing' ? 'cut small missed' : 'cut small'}>
        {served ? latest(served) : line ? lineStatus(line) : status(slot)}
      </span>
      {reason && <b className="cut small">{t('case.reason', { reason })}</b>}
    </>
  );
}
