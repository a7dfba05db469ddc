import { useMemo } from 'react';

import type { Dispute } from '../../api/billing/disputes';
import { useFormats, useText } from '../../i18n/text';

const STATES: Record<
  Dispute['state'],
  'dispute.open' | 'dispute.accepted' | 'dispute.partly' | 'dispute.refused' | 'dispute.withdrawn'
> = {
  DISPUTE_STATE_UNSPECIFIED: 'dispute.open',
  DISPUTE_STATE_OPEN: 'dispute.open',
  DISPUTE_STATE_ACCEPTED: 'dispute.accepted',
  DISPUTE_STATE_PARTLY_ACCEPTED: 'dispute.partly',
  DISPUTE_STATE_REFUSED: 'dispute.refused',
  DISPUTE_STATE_WITHDRAWN: 'dispute.withdrawn',
};

export const isOpen = (of: Dispute): boolean => of.state === 'DISPUTE_STATE_OPEN';

/** How it stands, as a sentence. */
export function useDisputeText(): (of: Dispute) => string {
  const t = useText();
  const { money } = useFormats();
  return useMemo(
    () => (of) =>
      t(STATES[of.state], {
        claimed: money(of.claimedMicros, of.currency),
        credited: money(of.creditedMicros, of.currency),
      }),
    [t, money],
  );
}
