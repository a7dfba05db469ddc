import { Outlet, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { Missing } from './Missing';
import { ALL_CLIENTS } from '../client';
import { useSession } from '../session';

/** The pages of one client. Another client's address is not found, whether there is such a client or not. */
export function Company(): ReactNode {
  const { company } = useParams({ from: '/$company' });
  const known = useSession().companies.some((it) => it.companyId === company);
  return known || company === ALL_CLIENTS ? <Outlet key={company} /> : <Missing />;
}
