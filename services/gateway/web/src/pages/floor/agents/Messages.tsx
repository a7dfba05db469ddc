import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import {
  agentMessagesQuery,
  messagesInstalledQuery,
  sendAgentMessage,
  type AgentMessage,
} from '../../../api/desk/agentMessages';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Refusal } from '../../../parts/Why';
import { forEachAgent } from './bulk';
import type { Outcome } from './OutcomeNotice';
import type { AgentRow } from './rows';

const TEXT_LENGTH_MAX = 500;
/** Each recipient is a request. */
const RECIPIENT_COUNT_MAX = 500;

function useOffered(agentId: string): boolean {
  return useQuery({ ...messagesInstalledQuery(agentId), enabled: useMay('message') }).data ?? false;
}

/** Sends a message to one agent or to several. If it reaches none, the dialog stays open with its text. */
export function SendMessage({ rows, done }: { rows: AgentRow[]; done?: (outcome: Outcome) => void }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const [first, second] = rows;
  if (!useOffered(first?.id ?? '')) return null;
  const tooMany = rows.length > RECIPIENT_COUNT_MAX && t('agentMessage.tooMany', { count: RECIPIENT_COUNT_MAX });
  const send = async (text: string, author: string) => {
    if (tooMany) throw new Refusal(tooMany);
    if (!text) throw new Refusal(t('agentMessage.empty'));
    const agents = rows.map((it) => it.agent);
    const { changed, failed } = await forEachAgent(agents, (it) => sendAgentMessage(it.agentId, text, author));
    void queries.invalidateQueries({ queryKey: ['agent messages'] });
    if (changed.length === 0) throw failed[0]?.error;
    done?.({ changedCount: changed.length, failed, summary: 'agentMessage.sentTo' });
  };
  return (
    <Action
      title={t('agentMessage.send')}
      about={first && !second ? first.name : t('agents.shown', { count: rows.length })}
      effect={tooMany || t('agentMessage.effect')}
      reasoned={false}
      act={({ author }, fields) => send(String(fields.get('text')).trim(), author)}
    >
      <label>
        {t('agentMessage.text', { count: TEXT_LENGTH_MAX })}
        {/* oxlint-disable-next-line jsx-a11y/no-autofocus -- the dialog is opened to type here */}
        <textarea name="text" required maxLength={TEXT_LENGTH_MAX} rows={4} autoFocus />
      </label>
    </Action>
  );
}

/** The agent's messages, newest first, and whether each was read. */
export function Messages({ row }: { row: AgentRow }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const offered = useOffered(row.id);
  const read = useQuery({ ...agentMessagesQuery(row.id, 'all'), enabled: offered });
  const [newest, ...earlier] = read.data?.toReversed() ?? [];
  if (!offered) return null;
  const item = (it: AgentMessage) => (
    <div key={it.number} className="small sent-message">
      <p>{it.text || t('agentMessage.lost')}</p>
      <p className="quiet">
        {it.senderName || t('role.supervisor')}, {dayTime(it.sentAtMs)} ·{' '}
        <b>{it.readAtMs === '0' ? t('agentMessage.unread') : t('agentMessage.read', { time: dayTime(it.readAtMs) })}</b>
      </p>
    </div>
  );
  return (
    <div>
      <div className="spread">
        <h3>{t('agentMessage.title')}</h3>
        <SendMessage rows={[row]} />
      </div>
      <Late of={read} />
      {newest && item(newest)}
      {earlier.length > 0 && (
        <details>
          <summary className="small">{t('agentMessage.earlier', { count: earlier.length })}</summary>
          {earlier.map(item)}
        </details>
      )}
    </div>
  );
}
