import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { desk, useAgent } from '../../../api/desk/desk';
import { queuesQuery } from '../../../api/queries';
import { useSession } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { DoubleClickGuard } from '../../../phone/doubleClick';
import { usePhone } from '../../../phone/store';
import { useVisitorCall, VisitorKeypad } from '../../../phone/button/visitorCall';
import { takesCalls } from '../../staff/activity';
import { titleOf, type Item } from '../changes/edits';
import { CallProgress } from './CallProgress';
import type { Inventory } from './checklist';

const missingIn = ({ client, agents, servedQueue, buttons }: Inventory) =>
  ([!client && 'client', !agents[0] && 'agent', !servedQueue && 'queue', !buttons[0] && 'button'] as const).filter(
    (it) => it !== false,
  );

/** Calls one of the client's call buttons from this browser, or names what that needs. */
export default function TestCall({ applied, drafted }: { applied: Inventory; drafted: Inventory }): ReactNode {
  const t = useText();
  const { list } = useFormats();
  const [first] = applied.buttons;
  const missing = missingIn(drafted).map((it) => t(`testCall.needs.${it}`));
  return (
    <>
      <p className="small">{t('testCall.lead')}</p>
      {missingIn(applied).length > 0 && (
        <p className="finding odd">
          {missing.length > 0 ? t('testCall.needs', { list: list(missing) }) : t('testCall.needsApply')}
        </p>
      )}
      {first ? (
        <Caller buttons={applied.buttons} first={first} />
      ) : (
        <button type="button" disabled>
          {t('callUs.call')}
        </button>
      )}
    </>
  );
}

function Caller({ buttons, first }: { buttons: Item[]; first: Item }): ReactNode {
  const t = useText();
  const { agentId } = useSession();
  const [chosen, choose] = useState('');
  const flow = buttons.find((it) => it.key === chosen) ?? first;
  const { progress, start, send, hangUp } = useVisitorCall(flow.key);
  const [clicks] = useState(() => new DoubleClickGuard());
  const [dialledAtMs, setDialledAtMs] = useState(0);
  // Polled: the chat's preview and the agent's state already hold two of the browser's six connections.
  const queues = useQuery(queuesQuery(flow.companyId));
  const queue = queues.data?.queues.find((it) => it.queueId === flow.value.queue);
  const { phase } = progress;
  const inCall = phase === 'calling' || phase === 'talking';
  const dial = () => {
    setDialledAtMs(Date.now());
    void start();
  };
  return (
    <>
      <label className="entry">
        <span className="small quiet">{t('testCall.target')}</span>
        <select value={flow.key} disabled={inCall} onChange={({ target }) => choose(target.value)}>
          {buttons.map((it) => (
            <option key={it.key} value={it.key}>
              {titleOf(it)}
            </option>
          ))}
        </select>
      </label>
      {queue && !queues.error && !inCall && (
        <p className={`finding ${queue.readyAgentCount > 0 ? 'good' : 'odd'}`}>
          {t('testCall.available', { count: queue.readyAgentCount })}
        </p>
      )}
      {agentId && <AnswerMyself agentId={agentId} />}
      <button type="button" className="main" onClick={(click) => clicks.accepts(click) && (inCall ? hangUp() : dial())}>
        {t(inCall ? 'callUs.hangUp' : dialledAtMs ? 'testCall.again' : 'callUs.call')}
      </button>
      <p role="status" className={inCall ? 'small' : 'small missed'}>
        {phase !== 'idle' && phase !== 'ended' && t(`callUs.${phase}`)}
      </p>
      {phase === 'talking' && flow.value.steps && <VisitorKeypad send={send} />}
      {(inCall || phase === 'ended' || phase === 'lost') && (
        <CallProgress key={dialledAtMs} company={flow.companyId} dialledAtMs={dialledAtMs} />
      )}
    </>
  );
}

/** Starts the administrator's own shift, with the phone in this tab. */
function AnswerMyself({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const phone = usePhone();
  const { agent } = useAgent(agentId, true);
  const away = !agent?.sessionId || agent.activity === 'AGENT_ACTIVITY_NOT_READY';
  const phoneOn = phone.status === 'ready' || phone.status === 'connecting';
  const starting = useMutation({
    mutationFn: async () => {
      if (!agent?.sessionId) await desk.signIn(agentId);
      if (!phoneOn) phone.switchOn(agentId, phone.status === 'elsewhere');
      if (away) await desk.ready(agentId);
    },
  });
  if (agent && !takesCalls(agent)) return null;
  if (phoneOn && !away) return <p className="small quiet">{t('testCall.ringsHere')}</p>;
  return (
    <>
      <button type="button" disabled={starting.isPending} onClick={() => starting.mutate()}>
        {t('testCall.myself')}
      </button>
      <Failed of={starting} />
    </>
  );
}
