import { useMutation, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';

import { listenTo, takeOver, type HeardBy } from '../../api/desk/commands';
import { atDeskQuery, type Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import type { Agent } from '../../api/operator';
import { useSession } from '../../app/session';
import { duration } from '../../format/duration';
import { maskedPhone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Failed } from '../../parts/Why';
import { useCaller } from '../../report/contacts/caller';
import { isConnected, liveCall } from '../staff/activity';
import { AgentState } from '../staff/AgentState';
import { SetState } from './SetState';

/** One agent: whose contacts it has, and what a supervisor can do. */
export function AgentPanel({ agent, now }: { agent: Agent; now: number }): ReactNode {
  const t = useText();
  const name = useNames();
  const { agentId: supervisor } = useSession();
  const call = liveCall(agent);
  const panel = useRef<HTMLElement>(null);
  // On a narrow screen the panel is below the table.
  useEffect(() => void panel.current?.scrollIntoView({ block: 'nearest' }), []);
  return (
    <section ref={panel} className="pane agent-panel" aria-label={name(agent.agentId)}>
      <div className="spread">
        <h2>{name(agent.agentId)}</h2>
        <Link to="/floor" search={(old) => ({ ...old, agent: undefined })} resetScroll={false} data-key="Escape">
          {t('panel.close')}
        </Link>
      </div>
      <p className="spread">
        <b>
          <AgentState of={agent} />
        </b>
        {agent.sessionId && <span>{duration(now - Number(agent.sinceMs))}</span>}
      </p>
      {agent.slots.map((slot) => (
        <Served key={slot.offerId} agentId={agent.agentId} slot={slot} />
      ))}
      {call && isConnected(call) && supervisor !== agent.agentId && (
        <Monitor key={call.contactId} contact={call.contactId} agent={name(agent.agentId)} supervisor={supervisor} />
      )}
      <div className="acts">
        {agent.sessionId && <SetState agents={[agent]} />}
        <Link to="/desk" search={{ agent: agent.agentId }}>
          {t('panel.desk')}
        </Link>
      </div>
    </section>
  );
}

function Served({ agentId, slot }: { agentId: string; slot: Slot }): ReactNode {
  const t = useText();
  const name = useNames();
  const caller = useCaller(maskedPhone);
  const contact = useQuery(atDeskQuery(agentId, slot.contactId)).data?.contact;
  return (
    <dl className="pairs">
      <div>
        <dt>{t('panel.queue')}</dt>
        <dd>
          {name(slot.companyId)} · {name(slot.queueId)}
        </dd>
      </div>
      <div>
        <dt>{t('desk.customer')}</dt>
        <dd>{contact ? caller(contact) : '–'}</dd>
      </div>
    </dl>
  );
}

/** Listen, whisper and barge. The API does not tell when the supervisor hangs up, so this says only what was requested. */
function Monitor(props: { contact: string; agent: string; supervisor: string | undefined }): ReactNode {
  const { contact, agent, supervisor = '' } = props;
  const t = useText();
  const { clock } = useFormats();
  const asking = useMutation({ mutationFn: (heardBy: HeardBy) => listenTo(contact, supervisor, heardBy) });
  if (!supervisor) return <p className="monitor small">{t('monitor.noPhone')}</p>;
  return (
    <div className="monitor">
      <div className="acts">
        <button type="button" data-key="L" onClick={() => asking.mutate('LISTENING_SILENT')}>
          {t('monitor.listen')}
        </button>
        <button type="button" data-key="W" onClick={() => asking.mutate('LISTENING_TO_AGENT')}>
          {t('monitor.whisper')}
        </button>
        <Action
          title={t('monitor.barge')}
          shortcut="B"
          effect={t('monitor.bargeEffect', { agent })}
          signed={false}
          act={() => asking.mutateAsync('LISTENING_TO_BOTH')}
        />
        <Action
          title={t('takeOver.title')}
          effect={t('takeOver.effect')}
          signed={false}
          act={() => takeOver(contact, supervisor)}
        />
      </div>
      <p className="small" role="status">
        {asking.isSuccess
          ? t('monitor.requested', { mode: asking.variables, time: clock(asking.submittedAt), agent })
          : t('monitor.help', { agent })}
      </p>
      <Failed of={asking} />
    </div>
  );
}
