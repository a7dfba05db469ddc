import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { acknowledge, type Alert } from '../../api/floor';
import { useMay, useSession } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { keyOf, useAlertText } from './alertText';

const MINUTE_MS = 60_000;

/** The open alerts, each with the way to its remedy, and below them the acknowledged ones. */
export function Decisions({ alerts, now }: { alerts: Alert[]; now: number }): ReactNode {
  const t = useText();
  const { time } = useFormats();
  const text = useAlertText(now);
  const item = (alert: Alert) => {
    const { title, detail, client } = text(alert);
    // The floor knows since when an agent is ready, not since when the phone is gone.
    const since = alert.kind === 'ALERT_KIND_UNREACHABLE' ? 0 : Number(alert.subjects[0]?.sinceMs);
    return (
      <li key={keyOf(alert)}>
        <h2>{title}</h2>
        <p>
          {alert.acknowledgedBy
            ? t('alert.acknowledgedBy', {
                name: alert.acknowledgedByName || alert.acknowledgedBy,
                time: time(alert.acknowledgedUntilMs),
              })
            : detail}
        </p>
        <div className="acts">
          <Remedy alert={alert} client={client} />
          <Acknowledge alert={alert} />
        </div>
        {since > 0 && <time className="small quiet">{t('alert.since', { time: time(since) })}</time>}
      </li>
    );
  };
  const acknowledged = alerts.filter((it) => it.acknowledgedBy);
  return (
    <>
      <ul className="decisions" aria-label={t('floor.alerts')}>
        {alerts.filter((it) => !it.acknowledgedBy).map(item)}
      </ul>
      {acknowledged.length > 0 && (
        <details className="acknowledged">
          <summary className="small">{t('alert.acknowledged', { count: acknowledged.length })}</summary>
          <ul className="decisions">{acknowledged.map(item)}</ul>
        </details>
      )}
    </>
  );
}

/** Narrows the table to some agents, whatever it showed before. */
const agentsIn = (state: string) => ({ state, q: undefined, skill: undefined, able: undefined });

function Remedy({
  alert: { kind, subjects, siteId },
  client,
}: {
  alert: Alert;
  client: string | undefined;
}): ReactNode {
  const t = useText();
  const maySkills = useMay('skills');
  const queue = subjects[0]?.queueId;
  if (kind === 'ALERT_KIND_AGENT_CALL_LIMIT') return null;
  if (!queue) {
    const state = kind === 'ALERT_KIND_LONG_BREAK' ? 'overdue' : 'unreachable';
    return (
      <Link to="/floor" search={(old) => ({ ...old, ...agentsIn(state), site: siteId || old.site })} className="remedy">
        {t('alert.showAgents', { count: subjects.length })}
      </Link>
    );
  }
  if (subjects.length > 1) {
    return (
      <Link to="/floor" search={(old) => ({ ...old, queues: 'all' })} className="remedy">
        {t('alert.showQueues')}
      </Link>
    );
  }
  const understaffed = maySkills && (kind === 'ALERT_KIND_LONG_WAIT' || kind === 'ALERT_KIND_SERVICE_LEVEL');
  return (
    <>
      {understaffed && (
        <Link
          to="/floor"
          search={(old) => ({ ...old, ...agentsIn('available'), client, add: queue })}
          className="remedy"
        >
          {t('alert.addAgents')}
        </Link>
      )}
      <Link to="/queues/$queue" params={{ queue }} className={understaffed ? 'small' : 'remedy'}>
        {t(kind === 'ALERT_KIND_LONG_WAIT' ? 'alert.showWaiting' : 'alert.showQueue')}
      </Link>
    </>
  );
}

/** Waiting callers bring their alert back sooner than anything else. */
function Acknowledge({ alert }: { alert: Alert }): ReactNode {
  const t = useText();
  const { name = '' } = useSession();
  const queries = useQueryClient();
  const minutes = alert.acknowledgedBy ? 0 : alert.kind === 'ALERT_KIND_LONG_WAIT' ? 15 : 60;
  const sending = useMutation({
    mutationFn: () => acknowledge(alert, minutes * MINUTE_MS, name),
    onSuccess: () => queries.invalidateQueries({ queryKey: ['alerts'] }),
  });
  return (
    <>
      <button type="button" className="link small" disabled={sending.isPending} onClick={() => sending.mutate()}>
        {minutes > 0 ? t('alert.acknowledge', { minutes }) : t('alert.reopen')}
      </button>
      <Failed of={sending} />
    </>
  );
}
