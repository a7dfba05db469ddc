import { useState, type ReactNode } from 'react';

import { listenTo, takeOver, type HeardBy } from '../../api/commands';
import type { Agent } from '../../api/operator';
import { useSession } from '../../app/session';
import { nameOf } from '../../format/names';
import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';

const SIDES = {
  LISTENING_SILENT: 'listen.silent',
  LISTENING_TO_AGENT: 'listen.toAgent',
  LISTENING_TO_BOTH: 'listen.toBoth',
} as const;

/** Lets a supervisor with a phone listen to the call of an agent, or take the caller over. */
export function Listen({ agent }: { agent: Agent }): ReactNode {
  const t = useText();
  const { agentId } = useSession();
  const [heardBy, setHeardBy] = useState<HeardBy>('LISTENING_SILENT');
  const call = agent.slots.find(
    (slot) => slot.activity === 'AGENT_ACTIVITY_TALKING' && slot.channel === 'CHANNEL_UNSPECIFIED',
  );
  if (!agentId || !call || agentId === agent.agentId) return null;
  return (
    <>
      <Action
        title={t('listen.title')}
        about={nameOf(agent.agentId)}
        effect={t('listen.effect')}
        signed={false}
        act={() => listenTo(call.contactId, agentId, heardBy)}
      >
        <fieldset>
          <legend>{t('listen.heard')}</legend>
          {Object.entries(SIDES).map(([value, word]) => (
            <label key={value} className="choice">
              <input
                type="radio"
                name="heard"
                checked={heardBy === value}
                onChange={() => setHeardBy(value as HeardBy)}
              />
              {t(word)}
            </label>
          ))}
        </fieldset>
      </Action>
      <Action
        title={t('takeOver.title')}
        about={nameOf(agent.agentId)}
        effect={t('takeOver.effect')}
        signed={false}
        act={() => takeOver(call.contactId, agentId)}
      />
    </>
  );
}
