import { useState, type ReactNode } from 'react';

import { moveContact, pushContact, reprioritise } from '../../../api/desk/commands';
import { useNames } from '../../../api/names';
import { useQueues } from '../../../api/operator';
import { compareNames } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { STATE_NAMES } from '../../staff/activity';
import { hasSkills, matching, type AgentRow } from '../agents/rows';
import { useAgentRows } from '../agents/useAgentRows';

const MINUTE_MS = 60_000;
const AGENT_COUNT_MAX = 50;

/** Moves, pushes and ranks a waiting contact. */
export function ContactActions(props: { contact: string; queueId: string; priority: number }): ReactNode {
  const name = useNames();
  const t = useText();
  const { contact, queueId, priority } = props;
  const all = useQueues().all ?? [];
  const company = all.find((it) => it.queueId === queueId)?.companyId;
  const queues = all.filter((it) => it.queueId !== queueId && it.companyId === company);
  return (
    <div className="acts">
      <Action
        title={t('contact.push')}
        effect={t('contact.pushEffect')}
        act={(why, fields) => {
          const forMs = String(Number(fields.get('minutes')) * MINUTE_MS);
          return pushContact(contact, { ...why, agentId: String(fields.get('agent')), forMs });
        }}
      >
        <AgentField queueId={queueId} />
        <label>
          {t('contact.minutes')}
          <input name="minutes" type="number" min={1} max={60} defaultValue={5} required />
        </label>
      </Action>
      <Action
        title={t('contact.move')}
        effect={t('contact.moveEffect')}
        act={(why, fields) => moveContact(contact, { ...why, queueId: String(fields.get('queue')) })}
      >
        <label>
          {t('column.queue')}
          <select name="queue" required>
            {queues.map((it) => (
              <option key={it.queueId} value={it.queueId}>
                {it.name || name(it.queueId)}
              </option>
            ))}
          </select>
        </label>
      </Action>
      <Action
        title={t('contact.rank')}
        effect={t('contact.rankEffect')}
        act={(why, fields) => reprioritise(contact, { ...why, priority: Number(fields.get('priority')) })}
      >
        <label>
          {t('contact.priority')}
          <input name="priority" type="number" min={-1000} max={1000} defaultValue={priority} required />
        </label>
      </Action>
    </div>
  );
}

/** The agents who are signed in: first those with the queue's skills, and among them the available ones. */
function AgentField({ queueId }: { queueId: string }): ReactNode {
  const t = useText();
  const { rows, roster } = useAgentRows({});
  const [q, setQ] = useState('');
  // The choices stay in place while the dialog is open.
  const [signedIn, setSignedIn] = useState<AgentRow[]>();
  if (!signedIn && rows.length > 0 && roster.data) setSignedIn(rows.filter((it) => it.state !== 'out'));
  const skills = roster.data?.queues.find((it) => it.queueId === queueId)?.skills ?? [];
  const found = matching(signedIn ?? [], { q }).toSorted(
    (one, other) =>
      Number(other.state === 'available') - Number(one.state === 'available') || compareNames(one.name, other.name),
  );
  const group = (able: boolean) => found.filter((it) => hasSkills(it, skills) === able).slice(0, AGENT_COUNT_MAX);
  return (
    <>
      <input
        type="search"
        aria-label={t('agents.search')}
        placeholder={t('agents.searchBy')}
        onChange={(event) => setQ(event.target.value)}
      />
      <label>
        {t('column.agent')}
        <select name="agent" required>
          {[true, false].map((able) => (
            <optgroup key={String(able)} label={t(able ? 'contact.able' : 'contact.unable')}>
              {group(able).map((it) => (
                <option key={it.id} value={it.id}>
                  {it.name} · {t(STATE_NAMES[it.state])}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </label>
    </>
  );
}
