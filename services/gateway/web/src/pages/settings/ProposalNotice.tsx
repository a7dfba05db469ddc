import './proposal.css';

import type { ReactNode } from 'react';

import type { Settings } from '../../api/settings';
import { useFormats, useText } from '../../i18n/text';
import type { Fields } from '../admin/changes/edits';

interface Props {
  of: Settings;
  /** Takes the rejected values into the draft. */
  resume?: (values: Fields) => void;
  /** Takes the values in force into the draft. Saving them withdraws a pending proposal. */
  revert?: (values: Fields) => void;
}

/** Says that a change waits for the client's approval, or who rejected it and why. */
export function ProposalNotice({ of: { proposal, inForceJson }, resume, revert }: Props): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  if (!proposal) return null;
  const { author, authorName, rejectedBy, rejectedByName, reason } = proposal;
  const values = {
    author: authorName || author,
    rejectedBy: rejectedByName || rejectedBy,
    time: dayTime(proposal.proposedAtMs),
  };
  return (
    <div className="proposal-notice" role="note">
      <p>
        <b>{t(rejectedBy ? 'settings.rejected' : 'settings.waiting', values)}</b>{' '}
        {rejectedBy ? reason && <q>{reason}</q> : t('settings.waitingNote')}
      </p>
      {rejectedBy && resume && (
        <button type="button" onClick={() => resume(JSON.parse(proposal.json) as Fields)}>
          {t('settings.resume')}
        </button>
      )}
      {!rejectedBy && revert && (
        <button type="button" onClick={() => revert(JSON.parse(inForceJson) as Fields)}>
          {t('settings.revert')}
        </button>
      )}
    </div>
  );
}
