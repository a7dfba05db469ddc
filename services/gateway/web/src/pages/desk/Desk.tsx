import './desk.css';

import { useNavigate, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, type ReactNode } from 'react';

import { useAgent } from '../../api/desk/desk';
import { useWork } from '../../api/desk/work';
import { useNames } from '../../api/names';
import { useAgents } from '../../api/operator';
import { Missing } from '../../app/routes/Missing';
import { may, useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { compareNames } from '../../format/text';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Why } from '../../parts/Why';
import { contactSlots, isVoice, slotState } from '../staff/activity';
import { useSlotStatus } from '../staff/AgentState';
import { CallBar } from './call/CallBar';
import { InternalCall } from './call/InternalCall';
import { useLine } from './call/line';
import { Idle } from './Idle';
import { KnowledgePanel, NewsBanner } from './knowledge';
import { useOpenSlot, useSeenMessages } from './openWork';
import { Rail } from './rail/Rail';
import { keepDrafts } from './thread/replyDrafts';
import { UnsavedEdits } from './UnsavedEdits';

/** The idle desk does not wait for it, but it is loaded at once: a ringing call must not. */
const loadingWork = import('./contact/Work');
const Work = lazy(() => loadingWork.then((it) => ({ default: it.Work })));

/** Where an agent works. Supervisors can open any agent's desk. */
export function Desk(): ReactNode {
  const who = useSession();
  const { agent } = useSearch({ from: '/desk' });
  const agentId = (may(who, 'supervise') && agent) || who.agentId;
  if (agentId) return <AgentDesk key={agentId} agentId={agentId} />;
  return may(who, 'supervise') ? <Choose /> : <Missing />;
}

function AgentDesk({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const status = useSlotStatus();
  const { clock } = useFormats();
  const { agent, all, error, heardAt } = useAgent(agentId, useMay('supervise'));
  // Calls come first.
  const slots = contactSlots(agent).toSorted((one, other) => Number(isVoice(other)) - Number(isVoice(one)));
  const line = useLine(agent);
  const call = line?.slot;
  const [open, choose] = useOpenSlot(slots, call);
  const offered = slots.find((it) => slotState(it) === 'ringing');
  const work = useWork(
    agentId,
    slots.some((it) => !isVoice(it)),
  );
  const items = work.all ?? [];
  const item = items.find((it) => it.contactId === open?.contactId);
  useSeenMessages(item);
  const unanswered = items.filter((it) => Number(it.unansweredSinceMs) > 0).length;
  const title = unanswered > 0 ? `(${unanswered}) ${t('nav.desk')}` : t('nav.desk');
  useTitle(offered ? `${status(offered)}: ${name(offered.companyId)}` : title);
  const contactIds = agent?.slots.map((it) => it.contactId).join();
  useEffect(() => {
    if (contactIds !== undefined) keepDrafts(agentId, contactIds.split(','));
  }, [agentId, contactIds]);
  if (!agent) {
    return (
      <main id="main" className="page">
        <h1>{name(agentId)}</h1>
        {all && <p className="lead quiet">{t('desk.unknown')}</p>}
        <Late of={{ error, dataUpdatedAt: heardAt }} />
      </main>
    );
  }
  // It stands below the controls, so that its arrival does not move them.
  const news = (
    <Suspense>
      <NewsBanner agentId={agentId} />
    </Suspense>
  );
  return (
    <main id="main" className="workplace desk">
      <Rail
        agent={agent}
        slots={slots}
        items={items}
        line={line}
        open={open}
        choose={choose}
        outdated={Boolean(error)}
      />
      <div className="desk-main">
        {Boolean(error) && (
          <p className="desk-notice missed" role="status">
            {t('desk.noDataSince', { time: clock(heardAt) })} (<Why of={error} />)
          </p>
        )}
        {!error && Boolean(work.error) && work.heardAt > 0 && (
          <p className="desk-notice missed" role="status">
            {t('thread.noMessagesSince', { time: clock(work.heardAt) })} (<Why of={work.error} />)
          </p>
        )}
        {line && open && call !== open && (
          <CallBar of={line}>
            {call && (
              <button type="button" className="link" onClick={() => choose(call)}>
                {t('desk.backToCall')}
              </button>
            )}
          </CallBar>
        )}
        <UnsavedEdits agent={agent} />
        <Suspense>
          {open && (
            <Work
              key={open.offerId}
              agentId={agentId}
              slot={open}
              line={call === open ? line : undefined}
              item={item}
              news={news}
              Knowledge={KnowledgePanel}
            />
          )}
        </Suspense>
        {!open && (line ? <InternalCall of={line} /> : <Idle agent={agent} outdated={Boolean(error)} news={news} />)}
      </div>
    </main>
  );
}

function Choose(): ReactNode {
  const t = useText();
  useTitle(t('nav.desk'));
  const name = useNames();
  const navigate = useNavigate();
  const { all, error, heardAt } = useAgents();
  const agents = all?.map(({ agentId }) => ({ agentId, name: name(agentId) }));
  return (
    <main id="main" className="page">
      <h1>{t('nav.desk')}</h1>
      <Late of={{ error, dataUpdatedAt: heardAt }} />
      <label className="controls">
        {t('desk.choose')}
        <select value="" onChange={(event) => void navigate({ to: '/desk', search: { agent: event.target.value } })}>
          <option value="">–</option>
          {agents
            ?.toSorted((one, other) => compareNames(one.name, other.name))
            .map((it) => (
              <option key={it.agentId} value={it.agentId}>
                {it.name}
              </option>
            ))}
        </select>
      </label>
    </main>
  );
}
