import { Navigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useClientFilter } from '../client';
import { Missing } from './Missing';
import { roleOf, useSession } from '../session';

/** Leads to the first page of one's role. */
export function Home(): ReactNode {
  const who = useSession();
  const client = useClientFilter();
  if (roleOf(who) === 'agent') return <Navigate to="/desk" replace />;
  if (roleOf(who) === 'evaluator') return <Navigate to="/quality" replace />;
  if (who.scope === 'operator') return <Navigate to="/floor" replace />;
  const own = client ?? who.companies[0]?.companyId;
  return own ? <Navigate to="/$company" params={{ company: own }} replace /> : <Missing />;
}
