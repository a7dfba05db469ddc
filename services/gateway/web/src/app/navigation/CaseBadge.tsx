import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { caseCountsQuery, countText, isUrgent } from '../../api/desk/caseCounts';
import { useText } from '../../i18n/text';
import { useSession } from '../session';

/** The agent's own overdue and undelivered cases. A failure is reported by their page, not by every other. */
export function CaseBadge(): ReactNode {
  const t = useText();
  const { data, error } = useQuery(caseCountsQuery(useSession().agentId ?? ''));
  const total = data?.counts.filter(isUrgent).reduce((sum, it) => sum + it.ownCount, 0);
  if (!total || error) return null;
  const count = countText(total);
  return <i className="case-badge" role="img" aria-label={t('cases.badge', { count })} data-count={count} />;
}
