import type { ReactNode } from 'react';

import { callControl, type TransferTarget } from '../../../api/desk/call';
import { draftOwner, drafts, type Slot } from '../../../api/desk/desk';
import { useText } from '../../../i18n/text';
import { Directory } from '../call/Directory';

/** Transfers a chat, an e-mail or a task to a colleague or a queue. The agent's note goes with it. */
export function DigitalTransfer({
  agentId,
  slot,
  close,
}: {
  agentId: string;
  slot: Slot;
  close: () => void;
}): ReactNode {
  const t = useText();
  const send = async (to: TransferTarget) => {
    await drafts.publishNote(draftOwner(agentId, slot));
    await callControl(agentId, slot.contactId).transfer(to);
  };
  return (
    <Directory
      title={t('transfer.open')}
      help={t('transfer.digitalHelp')}
      agentId={agentId}
      contactId={slot.contactId}
      digital
      actions={[{ title: t('transfer.now'), send }]}
      close={close}
    />
  );
}
