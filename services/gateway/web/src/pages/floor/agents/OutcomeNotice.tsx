import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { MessageId } from '../../../i18n/languages';
import { useText } from '../../../i18n/text';
import { Why } from '../../../parts/Why';

/** What an action on several agents did. */
export interface Outcome {
  changedCount: number;
  failed: { agentId: string; error: unknown }[];
  /** Says how many succeeded, with the values `count` and `all`. */
  summary?: MessageId;
  undo?: { count: number; run: () => Promise<Outcome> } | undefined;
}

/** The count of changed agents, each failure, and the way back. */
export function OutcomeNotice({ of, replace }: { of: Outcome; replace: (next: Outcome | null) => void }): ReactNode {
  const t = useText();
  const name = useNames();
  const { changedCount, failed, undo, summary = 'bulk.changed' } = of;
  const undoing = useMutation({ mutationFn: (run: () => Promise<Outcome>) => run(), onSuccess: replace });
  return (
    <div className="bulk-outcome" role="status">
      <div className="acts">
        <b>{t(summary, { count: changedCount, all: changedCount + failed.length })}</b>
        {undo && undo.count > 0 && (
          <button type="button" className="small" disabled={undoing.isPending} onClick={() => undoing.mutate(undo.run)}>
            {t('bulk.undo', { count: undo.count })}
          </button>
        )}
        <button type="button" className="link small" onClick={() => replace(null)}>
          {t('panel.close')}
        </button>
      </div>
      <ul className="missed">
        {failed.map(({ agentId, error }) => (
          <li key={agentId}>
            {name(agentId)}: <Why of={error} />
          </li>
        ))}
      </ul>
    </div>
  );
}
