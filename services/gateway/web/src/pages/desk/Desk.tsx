import './desk.css';

import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useAgent, type Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import { useAgents } from '../../api/operator';
import { Missing } from '../../app/routes/Missing';
import { may, useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Why } from '../../parts/Why';
import { isVoice, slotState } from '../staff/activity';
import { useSlotStatus } from '../staff/AgentState';
import { CallBar } from './call/CallBar';
import { InternalCall } from './call/InternalCall';
import { useLine } from './call/line';
import { Work } from './contact/Work';
import { Idle } from './Idle';
import { Rail } from './rail/Rail';
import { useTabState } from './tabState';
import { UnsavedEdits } from './UnsavedEdits';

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
  const slots = agent?.slots.toSorted((one, other) => Number(isVoice(other)) - Number(isVoice(one))) ?? [];
  const line = useLine(agent);
  const call = line?.slot;
  const [open, choose] = useOpenSlot(slots, call);
  const offered = slots.find((it) => slotState(it) === 'ringing');
  useTitle(offered ? `${status(offered)}: ${name(offered.companyId)}` : t('nav.desk'));
  if (!agent) {
    return (
      <main id="main" className="page">
        <h1>{name(agentId)}</h1>
        {all && <p className="lead quiet">{t('desk.unknown')}</p>}
        <Late of={{ error, dataUpdatedAt: heardAt }} />
      </main>
    );
  }
  return (
    <main id="main" className="workplace desk">
      <Rail agent={agent} slots={slots} open={open} choose={choose} outdated={Boolean(error)} />
      <div className="desk-main">
        {Boolean(error) && (
          <p className="desk-notice missed" role="status">
            {t('desk.noDataSince', { time: clock(heardAt) })} (<Why of={error} />)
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
        {open && <Work key={open.offerId} agentId={agentId} slot={open} line={call === open ? line : undefined} />}
        {!open && (line ? <InternalCall of={line} /> : <Idle agent={agent} outdated={Boolean(error)} />)}
      </div>
    </main>
  );
}

/** The open work item. A new call opens by itself; any other new contact waits in the list. */
function useOpenSlot(slots: Slot[], call: Slot | undefined): [Slot | undefined, (slot: Slot) => void] {
  const [chosen, setChosen] = useTabState('work', { offerId: '', lastCall: '' });
  const newCall = call && call.offerId !== chosen.lastCall ? call : undefined;
  const open = newCall ?? slots.find((it) => it.offerId === chosen.offerId) ?? slots[0];
  const choose = ({ offerId }: Slot) => setChosen({ offerId, lastCall: call?.offerId ?? '' });
  if (open && (newCall || open.offerId !== chosen.offerId)) choose(open);
  return [open, choose];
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
            ?.toSorted((one, other) => one.name.localeCompare(other.name))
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
