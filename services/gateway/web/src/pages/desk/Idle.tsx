import type { ReactNode } from 'react';

import type { TransferTarget } from '../../api/desk/call';
import { desk } from '../../api/desk/desk';
import type { Agent } from '../../api/operator';
import { useText } from '../../i18n/text';
import { usePhone } from '../../phone';
import { stateOf, takesCalls } from '../staff/activity';
import { Directory } from './call/Directory';
import { useDock } from './call/Dock';
import { Control } from './Command';
import { MyCallbacks } from './MyCallbacks';

/** The desk without a contact: what to do next, the callbacks, and the colleagues. */
export function Idle({ agent, outdated }: { agent: Agent; outdated: boolean }): ReactNode {
  const t = useText();
  const { prepareCall } = usePhone();
  const dock = useDock('idle');
  const { agentId } = agent;
  const state = agent.lost ? 'lost' : stateOf(agent);
  const send = async (to: TransferTarget) => {
    await prepareCall();
    if ('toAgentId' in to) await desk.call(agentId, to);
  };
  const call = { title: t('transfer.call'), send };
  return (
    <div className="work">
      <header className="pane work-head">
        <h1>{outdated ? t('desk.reconnecting') : t('desk.idle', { state })}</h1>
        {!outdated && <p className="lead quiet">{t('desk.idleHelp', { state })}</p>}
        <div className="acts call-controls">
          {takesCalls(agent) && (
            <Control
              title={t('transfer.colleagues')}
              icon="conference"
              shortcut="Alt+T"
              {...dock.toggle('colleagues')}
            />
          )}
        </div>
      </header>
      <div className="work-panes">
        <div className="pane script-and-result">
          <MyCallbacks agentId={agentId} />
        </div>
        {dock.open && (
          <Directory title={t('transfer.colleagues')} agentId={agentId} actions={[call]} close={dock.close} />
        )}
      </div>
    </div>
  );
}
