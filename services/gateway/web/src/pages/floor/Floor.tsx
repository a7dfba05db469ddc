import '../staff/staff.css';
import './floor.css';

import { useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import { memo, useMemo, useSyncExternalStore, type ReactNode } from 'react';

import { alertsQuery, rosterQuery, type FloorFilter } from '../../api/floor';
import { namesQuery } from '../../api/names';
import { allAgents } from '../../api/operator';
import { useNow } from '../../app/now';
import { useTitle } from '../../app/title';
import { compareNames } from '../../format/text';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { LiveAge } from '../../parts/LiveAge';
import { PoorAudio } from '../../report/audio/PoorAudio';
import { CHANNELS, translated } from '../../report/contacts/contactWords';
import { OffPlan } from '../schedule/OffPlan';
import { Agents } from './agents/Agents';
import { useAgentRows } from './agents/useAgentRows';
import { Decisions } from './Decisions';
import { Filter } from './Filter';
import { channelName, useQueueRows } from './queueRows';
import { QueueTable } from './QueueTable';
import { useSiteNames } from './siteNames';

/** The supervisor's first page: what needs a decision, the queues, and the agents. Each half follows its own stream. */
export function Floor(): ReactNode {
  useTitle(useText()('nav.floor'));
  return (
    <main id="main" className="workplace floor">
      <Overview />
      <Agents />
    </main>
  );
}

function Overview(): ReactNode {
  const t = useText();
  const { clock, list } = useFormats();
  const search = useSearch({ from: '/operator/floor' });
  const alerts = useQuery(alertsQuery(search));
  const names = useQuery(namesQuery());
  const { rows, total, queues, figures } = useQueueRows(search, alerts.data?.alerts);
  const agentsError = useSyncExternalStore(allAgents.listen, () => allAgents.now().error);
  const failed = [
    queues,
    { error: agentsError, heardAt: allAgents.now().heardAt },
    { error: alerts.error ?? alerts.failureReason, heardAt: alerts.dataUpdatedAt },
  ].find((it) => it.error);
  const ticking = useNow(1000);
  // Timers stop with the data.
  const now = failed?.heardAt || ticking;
  const away = alerts.data?.unavailableServices ?? [];
  const shownIds = useMemo(() => new Set(['', ...rows.map((it) => it.queue.queueId)]), [rows]);
  const shown = (alerts.data?.alerts ?? []).filter(
    (alert) => !search.channel || alert.subjects.some((it) => shownIds.has(it.queueId)),
  );
  const heading = () => {
    if (failed) return failed.heardAt ? t('floor.noDataSince', { time: clock(failed.heardAt) }) : t('floor.noData');
    const count = shown.filter((it) => !it.acknowledgedBy).length;
    return alerts.data && (count > 0 || away.length === 0) ? t('floor.decisions', { count }) : t('nav.floor');
  };
  return (
    <div className={failed ? 'floor-top outdated' : 'floor-top'}>
      <div className="pane">
        <h1>{heading()}</h1>
        <Late of={failed ? { error: failed.error, dataUpdatedAt: 0 } : names} />
        {away.length > 0 && (
          <p className="late">
            {t('floor.incomplete', { services: list(away.map((it) => t(`service.${it}` as MessageId))) })}
          </p>
        )}
        <Decisions alerts={shown} now={now} />
        <PoorAudio />
        {search.client || search.team || search.site ? <FilteredOffPlan filter={search} /> : <OffPlan />}
      </div>
      <section className="pane" aria-label={t('floor.queues')}>
        <div className="heading">
          <h2>
            {t('floor.queues')} <LiveAge at={queues.heardAt} />
          </h2>
          <div className="acts">
            <PageFilters />
          </div>
        </div>
        <Late of={figures} />
        <QueueTable rows={rows} total={total} unfolded={search.queues === 'all'} now={now} />
      </section>
    </div>
  );
}

/** A component of its own, so that a change of an agent does not draw the queues again. */
function FilteredOffPlan({ filter }: { filter: FloorFilter }): ReactNode {
  const { rows } = useAgentRows(filter);
  return <OffPlan among={useMemo(() => new Set(rows.map((it) => it.id)), [rows])} />;
}

const PageFilters = memo(function PageFilterList(): ReactNode {
  const t = useText();
  const siteName = useSiteNames();
  const roster = useQuery(rosterQuery).data;
  // A session may name a site that no agent's definition has.
  const sessionSites = useSyncExternalStore(allAgents.listen, () =>
    [...new Set(allAgents.now().all?.map((it) => it.siteId))].toSorted().join(' '),
  );
  const sites = [...new Set([...(roster?.agents ?? []).map((it) => it.siteId), ...sessionSites.split(' ')])]
    .filter(Boolean)
    .map((id) => ({ id, name: siteName(id) }))
    .toSorted((one, other) => compareNames(one.name, other.name));
  const channels = [...new Set(roster?.queues.map((it) => channelName(it.channel)))];
  return (
    <>
      <Filter name="site" label={t('floor.site')} any={t('floor.allSites')} of={sites} />
      <Filter
        name="channel"
        label={t('column.channel')}
        any={t('floor.allChannels')}
        of={channels.map((id) => ({ id, name: translated(t, CHANNELS, id) }))}
      />
    </>
  );
});
