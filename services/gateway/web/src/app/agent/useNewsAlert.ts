import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';

import { newsQuery } from '../../api/knowledge/desk';
import { useText } from '../../i18n/text';
import { useSession } from '../session';
import { notify } from './notify';

/** Announces important news on every page, since it will hold back the agent's contacts. */
export function useNewsAlert(agentId: string): void {
  const unread = useQuery({ ...newsQuery(agentId, 'unread'), enabled: useSession().agentId === agentId }).data;
  const news = unread?.findLast((it) => it.properties?.news?.important);
  const tag = news && `news ${agentId} ${news.articleId} ${news.dueAtMs}`;
  const title = useText()('agentNews.unread');
  useEffect(() => (tag ? notify({ tag, title, body: '', onClick: () => {} }) : undefined), [tag, title]);
}
