import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';

import { atDeskQuery, type Slot } from '../../../api/desk/desk';
import { timesheetQuery } from '../../../api/floor';
import { useNames } from '../../../api/names';
import { useSession } from '../../../app/session';
import { duration } from '../../../format/duration';
import { maskedPhone } from '../../../format/names';
import { dayOf, startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useCaller } from '../../../report/contacts/caller';
import { isConnected, liveCall } from '../../staff/activity';
import { AgentState } from '../../staff/AgentState';
import { useSiteNames } from '../siteNames';
import { ChangeSkills } from './ChangeSkills';
import { Messages } from './Messages';
import { Monitor } from './Monitor';
import type { Outcome } from './OutcomeNotice';
import { timed, type AgentRow } from './rows';
import { SetState } from './SetState';

/** One agent: whose contacts it has, its day and its skills, and what a supervisor can do. */
export function AgentPanel({
  row,
  now,
  done,
}: {
  row: AgentRow;
  now: number;
  done: (outcome: Outcome) => void;
}): ReactNode {
  const t = useText();
  const [name, siteName] = [useNames(), useSiteNames()];
  const { agentId: supervisor = '', timeZone } = useSession();
  const { zone } = useFormats();
  const { agent } = row;
  const call = liveCall(agent);
  const panel = useRef<HTMLElement>(null);
  // On a narrow screen the panel is below the table.
  useEffect(() => void panel.current?.scrollIntoView({ block: 'nearest' }), []);
  const place = [name(row.teamId), siteName(row.siteId)].filter(Boolean).join(', ');
  // A limited supervisor gets no name for the skills of other clients.
  const skills = row.skills.filter((it) => name(it.skillId) !== it.skillId);
  return (
    <section ref={panel} className="pane agent-panel" aria-label={row.name}>
      <div>
        <div className="spread">
          <h2>{row.name}</h2>
          <Link to="/floor" search={(old) => ({ ...old, agent: undefined })} resetScroll={false} data-key="Escape">
            {t('panel.close')}
          </Link>
        </div>
        <p className="small quiet">
          {[place, row.extension && t('panel.extension', { number: row.extension })].filter(Boolean).join(' · ')}
        </p>
      </div>
      <p className="spread">
        <b>
          <AgentState of={agent} />
        </b>
        {timed(row) && <span className={row.exceededLimitMs > 0 ? 'missed' : ''}>{duration(now - row.since)}</span>}
      </p>
      {agent.slots.map((slot) => (
        <Served key={slot.offerId} agentId={row.id} slot={slot} />
      ))}
      {supervisor !== row.id && (
        <Monitor contact={call && isConnected(call) ? call.contactId : ''} agent={row.name} supervisor={supervisor} />
      )}
      <Messages row={row} />
      <Day agentId={row.id} fromMs={startOfDay(dayOf(now, timeZone || zone), timeZone || zone)} />
      <div>
        <h3>{t('skills.title')}</h3>
        <p className="small">{skills.map((it) => `${name(it.skillId)} ${it.level}`).join(', ') || t('skills.none')}</p>
      </div>
      <div className="acts">
        {agent.sessionId && <SetState agents={[agent]} />}
        <ChangeSkills rows={[row]} done={done} />
        <Link to="/desk" search={{ agent: row.id }} className="small">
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
    <dl className="pairs small">
      <div>
        <dt>{t('panel.queue')}</dt>
        <dd>
          {name(slot.companyId)} · {name(slot.queueId)}
        </dd>
      </div>
      <div>
        <dt>{t('column.caller')}</dt>
        <dd>{contact ? caller(contact) : '–'}</dd>
      </div>
    </dl>
  );
}

const PARTS = ['talking', 'available', 'break'] as const;
const partOf = (activity: string) => (activity === 'idle' ? 'available' : activity === 'paused' ? 'break' : 'talking');

/** How the agent's time was spent today. */
function Day({ agentId, fromMs }: { agentId: string; fromMs: number }): ReactNode {
  const t = useText();
  const read = useQuery(timesheetQuery(agentId, fromMs));
  const { limited } = useSession();
  const lines = read.data?.lines ?? [];
  if (lines.length === 0) return <Late of={read} />;
  const parts = PARTS.map((part) => ({
    part,
    ms: lines.reduce((sum, it) => sum + (partOf(it.activity) === part ? Number(it.durationMs) : 0), 0),
    // The idle time of an agent who also works for other companies is withheld, not zero.
  })).filter(({ ms }) => ms > 0);
  return (
    <div>
      <h3>{t('panel.today')}</h3>
      {limited && !lines.some((it) => it.activity === 'idle') && <p className="small quiet">{t('panel.ownClients')}</p>}
      <div className="day-bar">
        {parts.map(({ part, ms }) => (
          <i key={part} className={`day-${part}`} style={{ flexGrow: ms }} />
        ))}
      </div>
      <p className="key small">
        {parts.map(({ part, ms }) => (
          <span key={part}>
            <i className={`day-${part}`} />
            {t(`agent.${part}`)} <b>{duration(ms)}</b>
          </span>
        ))}
      </p>
    </div>
  );
}
