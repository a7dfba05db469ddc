import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { isSnoozed, type Alert, type QueueCause, type Snoozed } from './alerts';
import type { AgentRow, QueueRow } from './rows';

const SNOOZED = 'trunkline-snoozed';
const SNOOZE_MS = 15 * 60_000;
const NAMED_COUNT_MAX = 3;

interface Props {
  alerts: Alert[];
  now: number;
  /** What the heading says while some source of alerts is not known. */
  unknown: string;
  /** Why some source is not known. */
  children: ReactNode;
}

/** The alerts, each with the way to its remedy. */
export function Decisions({ alerts, now, unknown, children }: Props): ReactNode {
  const t = useText();
  const { time } = useFormats();
  const [snoozed, setSnoozed] = useState((): Snoozed => JSON.parse(sessionStorage.getItem(SNOOZED) ?? '{}'));
  const keep = (next: Snoozed) => {
    sessionStorage.setItem(SNOOZED, JSON.stringify(next));
    setSnoozed(next);
  };
  const snooze = ({ members }: Alert) => {
    const running = Object.entries(snoozed).filter(([, until]) => until > now);
    keep(Object.fromEntries([...running, ...members.map((member) => [member, now + SNOOZE_MS])]));
  };
  const open = alerts.filter((alert) => !isSnoozed(alert, snoozed, now));
  return (
    <>
      <h1>{unknown || t('floor.decisions', { count: open.length })}</h1>
      {children}
      <ul className="decisions" aria-label={t('floor.alerts')}>
        {open.map((alert) => (
          <li key={alert.key}>
            {'queues' in alert ? <OfQueues {...alert} now={now} /> : <OfAgents {...alert} now={now} />}
            <button type="button" className="link small" onClick={() => snooze(alert)}>
              {t('alert.snooze')}
            </button>
            {alert.since > 0 && <time className="small quiet">{t('alert.since', { time: time(alert.since) })}</time>}
          </li>
        ))}
      </ul>
      {open.length < alerts.length && (
        <button type="button" className="link small" onClick={() => keep({})}>
          {t('alert.snoozed', { count: alerts.length - open.length })}
        </button>
      )}
    </>
  );
}

function useFirstNames(): (names: string[]) => string {
  const t = useText();
  return (names) => {
    const [first, count] = [names.slice(0, NAMED_COUNT_MAX).join(', '), names.length - NAMED_COUNT_MAX];
    return count > 0 ? t('alert.andMore', { first, count }) : first;
  };
}

function OfQueues({ cause, queues, now }: { cause: QueueCause; queues: QueueRow[]; now: number }): ReactNode {
  const t = useText();
  const name = useNames();
  const firstNames = useFirstNames();
  const { percent, shortPercent } = useFormats();
  const [only, second] = queues;
  if (!only || second) {
    return (
      <>
        <h2>{t('alert.moreQueues', { cause, count: queues.length })}</h2>
        <p>{firstNames(queues.map(({ queue }) => `${queue.name} (${name(queue.companyId)})`))}</p>
        <Link to="/floor" search={(old) => ({ ...old, queues: 'all' })} className="remedy">
          {t('alert.showQueues')}
        </Link>
      </>
    );
  }
  const { queue, level = 0, target = 0 } = only;
  const { switched } = queue;
  const kind = cause === 'switched' && switched?.mode === 'QUEUE_MODE_DRAINED' ? 'drained' : cause;
  const detail = {
    longWait: () =>
      t('alert.longest', { time: duration(now - Number(queue.longestWaitingSinceMs)), count: queue.readyAgentCount }),
    switched: () => `${switched?.author}: ${switched?.reason}`,
    belowTarget: () => t('alert.level', { level: percent(level), target: shortPercent(target) }),
  };
  return (
    <>
      <h2>{t('alert.queue', { client: name(queue.companyId), queue: queue.name, kind, count: queue.waitingCount })}</h2>
      <p>{detail[cause]()}</p>
      <Link to="/queues/$queue" params={{ queue: queue.queueId }} className="remedy">
        {t(cause === 'longWait' ? 'alert.showWaiting' : 'alert.showQueue')}
      </Link>
    </>
  );
}

function OfAgents({ cause, agents, now }: { cause: string; agents: AgentRow[]; now: number }): ReactNode {
  const t = useText();
  const firstNames = useFirstNames();
  const [longest] = agents;
  if (!longest) return null;
  const count = agents.length;
  return (
    <>
      <h2>{t(cause === 'overdue' ? 'alert.overdue' : 'alert.unreachable', { count })}</h2>
      <p>
        {cause === 'overdue'
          ? t('alert.longestBreak', {
              name: longest.name,
              reason: longest.agent.reason,
              time: duration(now - longest.since),
              limit: duration(longest.exceededLimitMs),
            })
          : t('alert.noCalls', { names: firstNames(agents.map((it) => it.name)) })}
      </p>
      <Link to="/floor" search={(old) => ({ ...old, state: cause, q: undefined })} className="remedy">
        {t('alert.showAgents', { count })}
      </Link>
    </>
  );
}
