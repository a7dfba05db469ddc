import '../staff/staff.css';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useMatches } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { listeningQuery, stopListening, type Listening } from '../../api/floor';
import { useNames } from '../../api/names';
import { useText } from '../../i18n/text';
import { Since } from '../../parts/Since';
import { Failed } from '../../parts/Why';

/** Keeps the call that a supervisor listens to in view on every page. The agent's panel shows it by itself. */
export function ListeningBar({ supervisor }: { supervisor: string }): ReactNode {
  const t = useText();
  const call = useQuery(listeningQuery(supervisor)).data;
  const openAgent = useMatches({
    select: (matches) => matches.find((it) => it.routeId === '/operator/floor')?.search.agent,
  });
  if (!call || openAgent === call.otherAgentId) return null;
  return (
    <section className="call-bar" aria-label={t('monitor.listen')}>
      <ListeningStatus call={call} supervisor={supervisor} />
      <AgentLink agent={call.otherAgentId} />
    </section>
  );
}

function AgentLink({ agent }: { agent: string }): ReactNode {
  return (
    <Link to="/floor" search={{ agent }}>
      {useNames()(agent)}
    </Link>
  );
}

/** The mode, its duration, and the button that ends it. */
export function ListeningStatus({ call, supervisor }: { call: Listening; supervisor: string }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const stopping = useMutation({
    mutationFn: () => stopListening(call.contactId, supervisor),
    onSettled: () => queries.invalidateQueries(listeningQuery(supervisor)),
  });
  const ringing = call.phase === 'CALL_PHASE_RINGING';
  return (
    <div className="acts listening">
      <b role="status">{t('monitor.status', { mode: ringing ? 'ringing' : call.heardBy })}</b>
      {!ringing && <Since at={call.sinceMs} />}
      <button type="button" className="small" data-key="S" onClick={() => stopping.mutate()}>
        {t('monitor.stop')}
      </button>
      <Failed of={stopping} />
    </div>
  );
}
