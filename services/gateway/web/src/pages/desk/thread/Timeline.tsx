import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import type { DeskThread, Thread, TimelineItem } from '../../../api/desk/threads';
import { useNames } from '../../../api/names';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { wordOf } from '../../../report/threads/Messages';
import { Command } from '../Command';
import { Icon } from '../Icon';

interface Props {
  control: DeskThread;
  thread: Thread;
  client: string;
  serving: boolean;
  show: (threadId: string) => void;
  changed: () => Promise<unknown>;
}

/** The customer's other threads and calls at this client. A typed address links nothing until an agent confirms it. */
export function Timeline({ control, thread, client, serving, show, changed }: Props): ReactNode {
  const t = useText();
  const read = useQuery(control.timeline);
  const [dismissed, setDismissed] = useState(false);
  const items = read.data?.items.filter((it) => it.thread?.threadId !== thread.threadId);
  const linked = read.data?.linkedCustomers;
  const claim = thread.customer?.claimedEmail.toLowerCase();
  const suggested = serving && !dismissed && linked?.every((it) => it.address !== claim) && claim;
  const link = (address: string) =>
    control.link({ address: address.includes('@') ? address.trim() : address.replaceAll(/[^+\d]/g, '') }).then(changed);
  return (
    <section className="customer-part" aria-label={t('timeline.title')}>
      <div className="spread">
        <b>{t('timeline.title')}</b>
        <span className="small quiet cut timeline-scope">{t('timeline.only', { client })}</span>
      </div>
      <Late of={read} />
      {items?.length === 0 && <p className="quiet">{t('timeline.none')}</p>}
      <ul className="history">
        {items?.map((it) => (
          <li key={it.thread?.threadId ?? it.contactId}>
            <Entry of={it} show={show} />
          </li>
        ))}
      </ul>
      {linked?.map((it) => (
        <div key={it.customerId} className="small links">
          {t('timeline.linked', { address: phone(it.address) || it.name || t('desk.customer') })}
          {serving && (
            <Command
              title={t('timeline.unlink')}
              act={() => control.link({ unlinkCustomerId: it.customerId }).then(changed)}
            />
          )}
        </div>
      ))}
      {serving && (
        <div className="small links">
          <Action
            title={t('timeline.link')}
            effect={t('timeline.linkEffect')}
            signed={false}
            act={(_, it) => link(String(it.get('address')))}
          >
            <label>
              {t('timeline.address')}
              <input name="address" required maxLength={320} autoComplete="off" />
            </label>
          </Action>
        </div>
      )}
      {suggested && (
        <div className="customer-part">
          <p className="small">{t('timeline.suggestion', { address: suggested })}</p>
          <div className="acts suggestion">
            <Command title={t('timeline.confirm')} className="small" act={() => link(suggested)} />
            <button type="button" className="small" onClick={() => setDismissed(true)}>
              {t('timeline.dismiss')}
            </button>
          </div>
        </div>
      )}
    </section>
  );
}

function Entry({ of, show }: { of: TimelineItem; show: Props['show'] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { dayTime } = useFormats();
  const { thread } = of;
  const time = <span className="small quiet">{dayTime(of.beganAtMs)}</span>;
  if (!thread) {
    return (
      <div className="desk-row">
        <Icon of="voice" />
        <span>
          {of.agentId ? t('timeline.call', { time: duration(Number(of.talkedMs)) }) : t('timeline.missedCall')}
        </span>
        {time}
        <span className="small quiet">{name(of.agentId)}</span>
      </div>
    );
  }
  return (
    <button type="button" className="desk-row" onClick={() => show(thread.threadId)}>
      <Icon of={thread.inboxKind === 'email' ? 'email' : 'chat'} />
      <span className="cut">{thread.subject || t('thread.channel', { kind: thread.inboxKind })}</span>
      {time}
      <span className="cut small quiet">{of.preview}</span>
      {thread.case && (
        <span className="cut small">
          {t('case.number', { number: thread.case.caseNumber })}:{' '}
          {t('case.status', { status: wordOf(thread.case.status) })}
        </span>
      )}
    </button>
  );
}
