import '../staff/staff.css';
import './floor.css';

import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useBreakReasons } from '../../api/desk/directory';
import { namesQuery, useNames } from '../../api/names';
import { useAgents, useQueues, type Agent, type Queue } from '../../api/operator';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { LiveAge } from '../../parts/LiveAge';
import { AgentPanel } from './AgentPanel';
import { Agents } from './Agents';
import { alertsOf } from './alerts';
import { Decisions } from './Decisions';
import { serviceLevelOf, useTerms, useToday, type Today } from './figures';
import { QueueTable } from './QueueTable';
import { agentRow, worstFirst, type AgentRow, type QueueRow } from './rows';

/** From how many seconds a wait raises an alert. */
const WAITS_S = [0, 20, 60, 120, 300];
const USUAL_WAIT_S = 20;
/** Breaks are compared with their limits this often. */
const OVERDUE_EVERY_MS = 5000;

/** The supervisor's first page: what needs a decision, the queues, and the agents. */
export function Floor(): ReactNode {
  const t = useText();
  useTitle(t('nav.floor'));
  const { clock } = useFormats();
  const search = useSearch({ from: '/operator/floor' });
  const { companies } = useSession();
  const [agents, queues] = [useAgents(), useQueues()];
  const names = useQuery(namesQuery());
  const failed = [queues, agents].find((it) => it.error);
  const ticking = useNow(1000);
  // Timers stop with the data.
  const now = failed?.heardAt || ticking;
  const clients = useMemo(
    () => companies.map((it) => it.companyId).filter((id) => !search.client || id === search.client),
    [companies, search.client],
  );
  const [byQueue, byAgent] = [useToday(clients, 'queue'), useToday(clients, 'agent')];
  const { queueRows, levelsKnown } = useQueueRows(queues.all, clients, byQueue);
  const agentRows = useAgentRows(agents.all, byAgent, now - (now % OVERDUE_EVERY_MS));
  const waitMsMin = 1000 * (WAITS_S.find((it) => String(it) === search.wait) ?? USUAL_WAIT_S);
  const alerts = alertsOf(queueRows, agentRows, waitMsMin, now);
  const unknown = () => {
    if (failed) return failed.heardAt ? t('floor.noDataSince', { time: clock(failed.heardAt) }) : t('floor.noData');
    if (!agents.all || !queues.all) return t('nav.floor');
    return alerts.length === 0 && !(levelsKnown && names.data && !byQueue.error) ? t('nav.floor') : '';
  };
  const open = agents.all?.find((it) => it.agentId === search.agent);
  return (
    <main id="main" className={failed ? 'workplace floor outdated' : 'workplace floor'}>
      <div className="floor-top">
        <div className="pane">
          <Decisions alerts={alerts} now={now} unknown={unknown()}>
            <Late of={failed ? { error: failed.error, dataUpdatedAt: 0 } : names} />
            {agents.stale && <p className="late">{t('floor.stale')}</p>}
          </Decisions>
        </div>
        <section className="pane" aria-label={t('floor.queues')}>
          <div className="heading">
            <h2>
              {t('floor.queues')} <LiveAge at={Math.min(agents.heardAt, queues.heardAt)} />
            </h2>
            <PageFilters agents={agents.all} waitMsMin={waitMsMin} />
          </div>
          <Late of={byQueue.error ? byQueue : byAgent} />
          <QueueTable
            rows={queueRows}
            totals={byQueue.known}
            unfolded={search.queues === 'all'}
            now={now}
            waitMsMin={waitMsMin}
          />
        </section>
      </div>
      <div className="floor-bottom">
        <Agents
          rows={agentRows}
          known={agents.all !== null}
          today={byAgent.known.size === clients.length ? byAgent.rows : undefined}
          now={now}
        />
        {open && <AgentPanel key={open.agentId} agent={open} now={now} />}
      </div>
    </main>
  );
}

function useQueueRows(queues: Queue[] | null, clients: string[], today: Today) {
  const { client } = useSearch({ from: '/operator/floor' });
  const terms = useTerms(clients);
  return useMemo(() => {
    const row = (queue: Queue): QueueRow => {
      const figures = today.known.has(queue.companyId) ? (today.rows.get(queue.queueId) ?? []) : undefined;
      return { queue, figures, ...serviceLevelOf(queue.queueId, figures ?? [], terms.get(queue.companyId) ?? []) };
    };
    const queueRows = (queues ?? [])
      .filter((it) => !client || it.companyId === client)
      .map(row)
      .toSorted(worstFirst);
    return { queueRows, levelsKnown: clients.every((id) => today.known.has(id) && terms.get(id)) };
  }, [queues, client, clients, today, terms]);
}

/** The agents of the chosen site and client. A client's agents are those that serve it now or have served it today. */
function useAgentRows(agents: Agent[] | null, today: Today, now: number): AgentRow[] {
  const { client, site } = useSearch({ from: '/operator/floor' });
  const name = useNames();
  const reasons = useBreakReasons();
  return useMemo(() => {
    const limits = new Map(reasons?.map((it) => [it.reason, Number(it.limitMs)]));
    const serves = (it: Agent) => today.rows.has(it.agentId) || it.slots.some((slot) => slot.companyId === client);
    return (agents ?? [])
      .filter((it) => (!site || it.siteId === site) && (!client || serves(it)))
      .map((it) => agentRow(it, name(it.agentId), limits, now));
  }, [agents, client, site, today, name, reasons, now]);
}

function PageFilters({ agents, waitMsMin }: { agents: Agent[] | null; waitMsMin: number }): ReactNode {
  const t = useText();
  const name = useNames();
  const search = useSearch({ from: '/operator/floor' });
  const navigate = useNavigate({ from: '/floor' });
  const { companies } = useSession();
  const sites = useMemo(
    () => [...new Set([search.site ?? '', ...(agents ?? []).map((it) => it.siteId)])].filter(Boolean).toSorted(),
    [agents, search.site],
  );
  const choose = (key: 'client' | 'site' | 'wait') => (event: { target: { value: string } }) =>
    void navigate({ search: (old) => ({ ...old, [key]: event.target.value || undefined }), replace: true });
  return (
    <div className="acts">
      <select aria-label={t('floor.clientFilter')} value={search.client ?? ''} onChange={choose('client')}>
        <option value="">{t('shell.clients')}</option>
        {companies.map((it) => (
          <option key={it.companyId} value={it.companyId}>
            {it.companyName}
          </option>
        ))}
      </select>
      {sites.length > 0 && (
        <select aria-label={t('floor.site')} value={search.site ?? ''} onChange={choose('site')}>
          <option value="">{t('floor.allSites')}</option>
          {sites.map((it) => (
            <option key={it} value={it}>
              {name(it)}
            </option>
          ))}
        </select>
      )}
      <select aria-label={t('floor.threshold')} value={waitMsMin / 1000} onChange={choose('wait')}>
        {WAITS_S.map((it) => (
          <option key={it} value={it}>
            {t('floor.alertFrom', { time: duration(it * 1000) })}
          </option>
        ))}
      </select>
    </div>
  );
}
