import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { CaseRow } from '../../api/desk/cases';
import { NavigationIcon } from '../../app/navigation/NavigationIcon';
import { useNow } from '../../app/now';
import { phone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import { lateness, timingOf } from './timing';

export function CaseRows({ of, agentId, chosen }: { of: CaseRow[]; agentId: string; chosen?: string }): ReactNode {
  const now = useNow(10_000);
  return (
    <ul>
      {of.map((row) => (
        <li key={row.threadId}>
          <Link
            from="/cases"
            search={(search) => ({ ...search, thread: row.threadId })}
            resetScroll={false}
            className="case-row"
            data-row
            aria-current={row.threadId === chosen || undefined}
          >
            <Summary of={row} agentId={agentId} now={now} />
          </Link>
        </li>
      ))}
    </ul>
  );
}

function Summary({ of, agentId, now }: { of: CaseRow; agentId: string; now: number }): ReactNode {
  const t = useText();
  const { time, day, weekday } = useFormats();
  const when = (at: number | string) => (day(at) === day(now) ? time(at) : weekday(at));
  const { dueAt, overdue, snoozedUntil, snoozeEnded } = timingOf(of.case, now);
  const fault = of.undelivered ? t('cases.undelivered') : overdue && t('cases.late', lateness(now - dueAt));
  const due = dueAt > 0 && t('case.due', { time: when(dueAt) });
  const snoozed = snoozedUntil > 0 && t('cases.until', { time: when(snoozedUntil) });
  const details = [
    of.companyName,
    snoozeEnded ? t('cases.back') : of.case && t('case.number', { number: of.case.caseNumber }),
    of.undelivered && due,
    of.case?.ownerAgentId !== agentId && of.ownerName,
  ];
  return (
    <>
      <NavigationIcon of={of.inboxKind === 'email' ? 'envelope' : 'bubble'} />
      <b className="cut" dir="auto">
        {phone(of.customerName) || t(of.inboxKind === 'web_chat' ? 'thread.visitor' : 'desk.customer')}
      </b>
      {fault ? (
        <span className="small missed short">{fault}</span>
      ) : (
        <span className={snoozed || due ? 'small' : 'small quiet'}>{snoozed || due || when(of.lastMessageAtMs)}</span>
      )}
      <span className="cut small" dir="auto">
        {of.subject}
      </span>
      <span className="small quiet">{details.filter(Boolean).join(' · ')}</span>
      {Boolean(of.case?.tags.length) && (
        <span className="case-tags">
          {of.case?.tags.map((it) => (
            <bdi key={it} className="case-tag">
              {it}
            </bdi>
          ))}
        </span>
      )}
    </>
  );
}
