import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useClientFilter } from '../client';
import { useSession } from '../session';
import { Clock } from './Clock';

/** Five fixed places, so that no text can move another: company, client, phone, clock and search. */
export function Header({ client, phone, search }: Record<'client' | 'phone' | 'search', ReactNode>): ReactNode {
  const name = useSession().operatorName || 'Trunkline';
  return (
    <header className="top">
      <Link to="/" search={{ client: useClientFilter() }} className="house two-lines" title={name}>
        {name}
      </Link>
      {client}
      <div className="phone-place">{phone}</div>
      <Clock />
      {search}
    </header>
  );
}
