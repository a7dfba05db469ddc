import type { ReactNode } from 'react';

import { moveContact, pushContact, reprioritise } from '../../api/desk/commands';
import { useNames } from '../../api/names';
import { useAgents, useQueues } from '../../api/operator';
import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';

const MINUTE_MS = 60_000;

/** Moves, pushes and ranks a waiting contact. */
export function ContactActions(props: { contact: string; queueId: string; priority: number }): ReactNode {
  const name = useNames();
  const t = useText();
  const { contact, queueId, priority } = props;
  const all = useQueues().all ?? [];
  const company = all.find((it) => it.queueId === queueId)?.companyId;
  const queues = all.filter((it) => it.queueId !== queueId && it.companyId === company);
  const agents = useAgents().all?.filter((it) => it.sessionId) ?? [];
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
        <label>
          {t('column.agent')}
          <select name="agent" required>
            {agents.map((it) => (
              <option key={it.agentId} value={it.agentId}>
                {name(it.agentId)}
              </option>
            ))}
          </select>
        </label>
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
