import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { callQueuesQuery, desk } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { usePhone } from '../../../phone';
import { GATE_OVERRIDE } from '../CustomerRequested';

/** Calls a customer through the agent's phone. It is not there when the operator lets agents call no number. */
export function CallCustomer({ agentId, number }: { agentId: string; number?: string }): ReactNode {
  const t = useText();
  const { prepareCall } = usePhone();
  const queues = useQuery(callQueuesQuery(agentId)).data?.queueIds ?? [];
  if (queues.length === 0) return null;
  const act = async (fields: FormData) => {
    const text = (name: string) => String(fields.get(name) ?? '').trim();
    const about = { subject: text('subject'), reference: text('reference') };
    const customerRequested = fields.has('customerRequested');
    await prepareCall();
    return desk.call(agentId, { toNumber: text('number'), queueId: text('queue'), ...about, customerRequested });
  };
  return (
    <Action
      title={t(number ? 'thread.call' : 'desk.call')}
      effect={t('desk.callEffect')}
      act={(_, fields) => act(fields)}
      signed={false}
      override={GATE_OVERRIDE}
    >
      <Fields agentId={agentId} queues={queues} number={number} />
    </Action>
  );
}

/** They are drawn when the dialog opens, so that a request that is sent again makes one call. */
function Fields({ agentId, queues, number }: { agentId: string; queues: string[]; number?: string }): ReactNode {
  const name = useNames();
  const t = useText();
  const [opened] = useState(Date.now);
  return (
    <>
      <input type="hidden" name="reference" value={`${agentId} ${opened}`} />
      <label>
        {t('desk.number')}
        <input name="number" type="tel" defaultValue={number} required autoComplete="off" />
      </label>
      <label>
        {t('desk.callFor')}
        <select name="queue" required>
          {queues.length > 1 && <option value="">–</option>}
          {queues.map((it) => (
            <option key={it} value={it}>
              {name(it)}
            </option>
          ))}
        </select>
      </label>
      <label>
        {t('desk.subject')}
        <input name="subject" maxLength={100} autoComplete="off" />
      </label>
    </>
  );
}
