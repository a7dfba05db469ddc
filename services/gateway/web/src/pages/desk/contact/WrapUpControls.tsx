import type { ReactNode } from 'react';

import { desk, draftOwner, useDrafts, type Slot } from '../../../api/desk/desk';
import { useNow } from '../../../app/now';
import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';
import { Command } from '../Command';

const EXTENSION_MS = 30_000;

/** Finishes or extends the wrap-up, which counts down. */
export function WrapUpControls(props: { agentId: string; slot: Slot; required: boolean | undefined }): ReactNode {
  const { agentId, slot, required = false } = props;
  const { offerId } = slot;
  const t = useText();
  const now = useNow(1000);
  const drafts = useDrafts();
  const draft = drafts.view(offerId);
  const missing = required && Boolean(draft.confirmed) && !draft.wrapUpCode.trim();
  const finish = () =>
    drafts.saveThen(draftOwner(agentId, slot), async (code) => {
      await desk.finish(agentId, offerId, code.trim());
      // The result went with the command.
      if (drafts.view(offerId).note === '') drafts.discard(offerId);
    });
  return (
    <>
      <Command title={t('desk.finish')} act={finish} className="main" disabled={missing} shortcut="Alt+W" />
      {Number(slot.endsAtMs) > 0 && (
        <>
          <Command title={t('desk.extend')} act={() => desk.extend(agentId, offerId, EXTENSION_MS)} />
          <span role="timer">{t('desk.ends', { time: duration(Number(slot.endsAtMs) - now) })}</span>
        </>
      )}
      {missing && <span className="quiet">{t('desk.codeFirst')}</span>}
    </>
  );
}
