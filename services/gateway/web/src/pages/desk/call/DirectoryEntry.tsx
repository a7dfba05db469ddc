import { useEffect, useRef, type ReactNode } from 'react';

import type { Colleague } from '../../../api/desk/day';
import { useNames } from '../../../api/names';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { Since } from '../../../parts/Since';
import { INTERNAL_CALL, notReadyName } from '../../staff/activity';
import { StateMark } from '../../staff/AgentState';
import { Icon } from '../Icon';
import type { Destination } from './destinations';

const PRESENCES = {
  COLLEAGUE_PRESENCE_AVAILABLE: ['available', 'agent.available'],
  COLLEAGUE_PRESENCE_WRAP_UP: ['wrapUp', 'agent.wrapUp'],
  COLLEAGUE_PRESENCE_ON_CALL: ['talking', 'agent.onCall'],
  COLLEAGUE_PRESENCE_BUSY: ['talking', 'agent.talking'],
  COLLEAGUE_PRESENCE_BREAK: ['break', 'agent.notReady'],
  COLLEAGUE_PRESENCE_UNREACHABLE: ['unreachable', 'agent.unreachable'],
  COLLEAGUE_PRESENCE_SIGNED_OUT: ['out', 'agent.out'],
  COLLEAGUE_PRESENCE_UNSPECIFIED: ['out', 'agent.out'],
} as const;

interface Props {
  of: Destination;
  active: boolean;
  activate: () => void;
  /** The actions, shown while it is active. */
  children: ReactNode;
}

export function DirectoryEntry({ of, active, activate, children }: Props): ReactNode {
  const item = useRef<HTMLLIElement>(null);
  useEffect(() => {
    if (active) item.current?.scrollIntoView({ block: 'nearest' });
  }, [active]);
  return (
    <li ref={item} className={active ? 'active' : ''}>
      <button type="button" className="desk-row" aria-expanded={active} onClick={activate}>
        {of.kind === 'agent' ? <ColleagueRow of={of.colleague} /> : <OtherRow of={of} />}
      </button>
      {active && <div className="acts">{children}</div>}
    </li>
  );
}

function ColleagueRow({ of }: { of: Colleague }): ReactNode {
  const t = useText();
  const name = useNames();
  const internal = of.reason === INTERNAL_CALL;
  const [mark, title] = PRESENCES[internal ? 'COLLEAGUE_PRESENCE_ON_CALL' : of.presence];
  const reason = internal ? '' : of.reason;
  return (
    <>
      <StateMark of={mark} />
      <span className="cut destination">{name(of.colleagueId)}</span>
      <span className="small">
        {reason ? t(notReadyName(reason), { reason }) : t(title)}{' '}
        {mark !== 'out' && Number(of.sinceMs) > 0 && <Since at={of.sinceMs} />}
      </span>
      <span className="cut small quiet">{[of.teamId, ...of.skills].filter(Boolean).map(name).join(' · ')}</span>
    </>
  );
}

function OtherRow({ of }: { of: Exclude<Destination, { kind: 'agent' }> }): ReactNode {
  const t = useText();
  const name = useNames();
  const queue = of.kind === 'queue' ? of.queue : undefined;
  return (
    <>
      <Icon of={queue ? 'queue' : 'voice'} />
      <span className="cut destination">{queue ? name(of.id) : phone(of.id)}</span>
      <span className="small">{queue && t('transfer.waiting', { count: queue.backlog?.waitingCount ?? 0 })}</span>
      <span className="cut small quiet">
        {queue
          ? t('transfer.staffed', { available: queue.availableAgentCount, count: queue.signedInAgentCount })
          : t('transfer.external')}
      </span>
    </>
  );
}
