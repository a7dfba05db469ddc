import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { CallControls, CallMeters, CallStatus } from './CallControls';
import { CallDock } from './CallDock';
import { useDock } from './Dock';
import type { Line } from './line';

/** A call between colleagues. It is no contact, so it has no customer, script or result. */
export function InternalCall({ of }: { of: Line }): ReactNode {
  const t = useText();
  const name = useNames();
  const dock = useDock(of.call?.contactId ?? '');
  return (
    <section className="work" aria-label={t('agent.internalCall')}>
      <header className="pane work-head">
        <div className="work-title">
          <h1>{name(of.call?.otherAgentId ?? '')}</h1>
          <span className="quiet">{t('agent.internalCall')}</span>
        </div>
        <CallStatus of={of} />
        <CallMeters of={of} recorded={false} />
        <CallControls of={of} dock={dock} />
      </header>
      <div className="work-panes">
        <div className="script-and-result" />
        <CallDock of={of} dock={dock} />
      </div>
    </section>
  );
}
