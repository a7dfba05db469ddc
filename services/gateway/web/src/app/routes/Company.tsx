import { Outlet, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { Missing } from './Missing';
import { useSession } from '../session';

/** The pages of one client. Another client's address is not found, whether there is such a client or not. */
export function Company(): ReactNode {
  const { company } = useParams({ from: '/$company' });
  return useSession().companies.some((it) => it.companyId === company) ? <Outlet key={company} /> : <Missing />;
}
