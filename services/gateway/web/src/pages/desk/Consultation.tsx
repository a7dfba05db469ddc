import type { ReactNode } from 'react';

import { desk, draftOwner, drafts, type AtDesk, type Slot } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import { useText } from '../../i18n/text';
import { Command } from './Command';

interface Props {
  agentId: string;
  slot: Slot;
  of: AtDesk;
  changed: () => void;
}

/** A consultation or conference in progress, and the ways out of it. The consulted colleague has no controls. */
export function Consultation({ agentId, slot, of, changed }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const state = of.consultationState;
  const conference = state === 'CONSULTATION_STATE_CONFERENCE';
  if (of.consultedAgentId === agentId) {
    return (
      <p className="consultation" role="status">
        {t('transfer.assisting', { state, name: name(of.contact?.agentId ?? '') })}
      </p>
    );
  }
  const send = (command: typeof desk.join) => () => command(agentId, slot.contactId).then(changed);
  const handOver = async () => {
    await drafts.sync(draftOwner(agentId, slot));
    await desk.handOver(agentId, slot.contactId);
  };
  const party = of.consultedAgentId ? name(of.consultedAgentId) : t('transfer.external');
  return (
    <div className="acts consultation" role="group" aria-label={t('transfer.consultation')}>
      <b role="status">{t('transfer.state', { state, name: party })}</b>
      <Command title={t('transfer.complete')} act={handOver} className="main" shortcut="Alt+T" />
      <Command
        title={t('transfer.conference')}
        act={send(desk.join)}
        disabled={state !== 'CONSULTATION_STATE_TALKING'}
        shortcut="Alt+C"
      />
      <Command title={t(conference ? 'transfer.drop' : 'transfer.back')} act={send(desk.resume)} />
    </div>
  );
}
