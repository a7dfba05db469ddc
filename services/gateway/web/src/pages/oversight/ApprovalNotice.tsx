import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { isPending, proposalsQuery } from '../../api/oversight';
import { useNow } from '../../app/now';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';

const OVERRIDE_SHOWN_MS = 7 * 86_400_000;

/** On the client's first page: what waits for its approval, and what was changed without it in the last week. */
export default function ApprovalNotice({ company }: { company: string }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const since = useNow(60_000) - OVERRIDE_SHOWN_MS;
  const proposals = useQuery({ ...proposalsQuery(company), enabled: useMay('proposals') }).data?.proposals ?? [];
  const count = proposals.filter(isPending).length;
  const forced = proposals.filter(
    (it) => it.outcome === 'PROPOSAL_OUTCOME_OVERRIDDEN' && Number(it.decidedAtMs) > since,
  );
  if (count + forced.length === 0) return null;
  return (
    <section>
      <h2>
        <Link to="/$company/agreement/approvals" params={{ company }}>
          {count > 0 ? t('approvals.waiting', { count }) : t('approvals.title')}
        </Link>
      </h2>
      {forced.map((it) => (
        <p key={it.proposalId} className="outcome lost token">
          {t('approvals.outcome', {
            outcome: it.outcome,
            author: it.decidedByName || it.decidedBy,
            at: dayTime(it.decidedAtMs),
          })}{' '}
          {it.reason}
        </p>
      ))}
    </section>
  );
}
