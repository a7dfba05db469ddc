import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { newsQuery } from '../../api/knowledge/desk';
import { useText } from '../../i18n/text';
import { useSession } from '../session';

export function NewsBadge(): ReactNode {
  const t = useText();
  const count = useQuery(newsQuery(useSession().agentId ?? '', 'unread')).data?.length;
  if (!count) return null;
  return <i className="case-badge" role="img" aria-label={t('agentNews.badge', { count })} data-count={count} />;
}
