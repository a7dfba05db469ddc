import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, type ReactNode } from 'react';

import type { TransferTarget } from '../../api/desk/call';
import { desk } from '../../api/desk/desk';
import { previewCampaignsQuery } from '../../api/desk/leads';
import type { Agent } from '../../api/operator';
import { useText } from '../../i18n/text';
import { usePhone } from '../../phone';
import { busyElsewhere, standsBy, stateOf, takesCalls } from '../staff/activity';
import { Directory } from './call/Directory';
import { useDock } from './call/Dock';
import { Control } from './Command';
import { MyCallbacks } from './MyCallbacks';

const Previews = lazy(() => import('./lead/Previews').then((it) => ({ default: it.Previews })));

/** The desk without a contact: what to do next, the callbacks, and the colleagues. */
export function Idle({ agent, outdated, news }: { agent: Agent; outdated: boolean; news: ReactNode }): ReactNode {
  const t = useText();
  const { prepareCall } = usePhone();
  const dock = useDock('idle');
  const { agentId } = agent;
  const state = agent.lost ? 'lost' : busyElsewhere(agent) ? 'elsewhere' : stateOf(agent);
  const standing = state === 'available' && agent.slots.some(standsBy);
  // A cluster need not run the dialler, so its failure is not the desk's.
  const { campaigns = [], callbacks = [] } = useQuery(previewCampaignsQuery(agentId)).data ?? {};
  const send = async (to: TransferTarget) => {
    await prepareCall();
    if ('toAgentId' in to) await desk.call(agentId, to);
  };
  const call = { title: t('transfer.call'), send };
  return (
    <div className="work">
      <header className="pane work-head">
        <h1>{outdated ? t('desk.reconnecting') : t(standing ? 'campaign.standingBy' : 'desk.idle', { state })}</h1>
        {!outdated && (
          <p className="lead quiet">{t(standing ? 'campaign.desk.standByHelp' : 'desk.idleHelp', { state })}</p>
        )}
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
      {news}
      <div className="work-panes">
        <div className="pane script-and-result">
          <Suspense>
            {campaigns.length + callbacks.length > 0 && (
              <Previews agentId={agentId} campaigns={campaigns} callbacks={callbacks} />
            )}
          </Suspense>
          <MyCallbacks agentId={agentId} hideEmpty={callbacks.length > 0} />
        </div>
        {dock.open && (
          <Directory title={t('transfer.colleagues')} agentId={agentId} actions={[call]} close={dock.close} />
        )}
      </div>
    </div>
  );
}
