import type { UseMutationResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import type { Summary } from '../../api/quality/drafts';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';

/** The button that requests a summary, or the state of the request. It is empty while the summary is current. */
export function SummaryRequest(props: { of: Summary; request: UseMutationResult<unknown, Error, void> }): ReactNode {
  const { of, request } = props;
  const t = useText();
  const waiting = of.state === 'DRAFT_STATE_WAITING' || request.isPending;
  const failed = of.state === 'DRAFT_STATE_FAILED';
  if (of.state === 'DRAFT_STATE_READY' && !of.outdated) return null;
  const cause = t('drafts.failure', { failure: of.failure });
  return (
    <div className="acts small">
      {!waiting && (
        <button type="button" onClick={() => request.mutate()}>
          {t(failed ? 'drafts.retry' : of.outdated ? 'drafts.again' : 'drafts.request')}
        </button>
      )}
      <span role="status" className="quiet">
        {waiting ? t('drafts.waiting') : failed ? t('drafts.failed', { cause }) : of.outdated && t('drafts.outdated')}
      </span>
      {!waiting && <Failed of={request} />}
    </div>
  );
}
