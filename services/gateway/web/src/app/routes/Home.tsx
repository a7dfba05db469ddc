import { useQuery } from '@tanstack/react-query';
import { Navigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { namesQuery } from '../../api/names';
import { useClientFilter } from '../client';
import { Missing } from './Missing';
import { may, roleOf, useSession } from '../session';

/** Leads to the first page of one's role. */
export function Home(): ReactNode {
  const who = useSession();
  const client = useClientFilter();
  if (roleOf(who) === 'agent') return <Navigate to="/desk" replace />;
  if (roleOf(who) === 'evaluator') return <Navigate to="/quality" replace />;
  if (may(who, 'configure')) return <AdministratorHome />;
  if (who.scope === 'operator') return <Navigate to="/floor" replace />;
  const own = client ?? who.companies[0]?.companyId;
  return own ? <Navigate to="/$company" params={{ company: own }} replace /> : <Missing />;
}

/** The floor of a cluster without a queue is empty, so the checklist comes first. */
function AdministratorHome(): ReactNode {
  const { data, isFetching, failureCount } = useQuery(namesQuery());
  const hasQueue = data?.names.some((it) => it.id.startsWith('que_') && !it.removed);
  if (!hasQueue && isFetching && failureCount === 0) return null;
  return <Navigate to={hasQueue === false ? '/setup/start' : '/floor'} replace />;
}
