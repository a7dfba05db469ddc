import './call.css';

import type { ReactNode } from 'react';

import type { Slot } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Since } from '../../../parts/Since';
import { slotState } from '../../staff/activity';
import { StateMark, useSlotStatus } from '../../staff/AgentState';
import { useShortcuts } from '../../staff/Shortcuts';
import { Answer, HangUp, Hold, Mute } from './CallButtons';
import { useLineStatus, type Line } from './line';

/** Keeps the call and its main controls in view while the agent looks at something else. `children` lead back to it. */
export function CallBar({ of, children }: { of: Line; children: ReactNode }): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useLineStatus()(of);
  const { slot, call } = of;
  useShortcuts();
  return (
    <section className="call-bar" aria-label={t('desk.present')}>
      <div className="bar-text">
        <div className="cut">
          <b role="status">
            <StateMark of={slot ? slotState(slot) : 'talking'} />
            {of.error ? t('desk.reconnecting') : status}
          </b>{' '}
          <span role="timer">
            <Since at={call?.sinceMs ?? 0} />
          </span>
        </div>
        <p className="cut">
          {slot ? `${name(slot.companyId)} · ${name(slot.queueId)}` : name(call?.otherAgentId ?? '')}
        </p>
      </div>
      <div className="acts call-controls">
        {of.ringing ? (
          <Answer of={of} />
        ) : (
          <>
            <Mute of={of} />
            <Hold of={of} />
          </>
        )}
        <HangUp of={of} />
      </div>
      {children}
    </section>
  );
}

/** The same for a chat, an e-mail, a task or a wrap-up. */
export function ContactBar({ of, children }: { of: Slot; children: ReactNode }): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  return (
    <section className="call-bar" aria-label={t('desk.present')}>
      <div className="bar-text">
        <b role="status" className="cut">
          <StateMark of={slotState(of)} />
          {status(of)}
        </b>
        <p className="cut">
          {name(of.companyId)} · {name(of.queueId)}
        </p>
      </div>
      {children}
    </section>
  );
}
