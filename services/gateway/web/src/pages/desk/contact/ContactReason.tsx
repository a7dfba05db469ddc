import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { chooseReason, reasonsQuery } from '../../../api/quality/figures';
import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';

/** Why the customer got in touch. Nothing where the client has no list, or quality does not run. */
export function ContactReason({ agentId, contactId }: { agentId: string; contactId: string }): ReactNode {
  const t = useText();
  // Quality learns of the conversation a moment after the desk.
  const read = useQuery({ ...reasonsQuery(agentId, contactId), retry: 3 });
  const choosing = useMutation({
    mutationFn: (reason: string) => chooseReason(agentId, contactId, reason).then(() => read.refetch()),
  });
  if (!read.data?.reasons.length) return null;
  return (
    <>
      <select
        aria-label={t('scoring.reason')}
        value={choosing.isPending ? choosing.variables : read.data.chosen}
        onChange={({ target }) => choosing.mutate(target.value)}
      >
        <option value="" disabled>
          {t('scoring.reason')}
        </option>
        {read.data.reasons.map((it) => (
          <option key={it} value={it}>
            {it === 'other' ? t('scoring.otherReason') : it.replace('/', ' / ')}
          </option>
        ))}
      </select>
      <Failed of={choosing} />
    </>
  );
}
