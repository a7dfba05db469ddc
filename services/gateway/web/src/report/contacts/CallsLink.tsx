import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { CallSearch } from './calls';

interface Props {
  company: string;
  /** `null` where no list holds just the calls behind the figure: then it opens none. */
  of: CallSearch | null;
  children: ReactNode;
}

/** A figure that opens the calls behind it. */
export function CallsLink({ company, of, children }: Props): ReactNode {
  if (!of) return children;
  return (
    <Link to="/$company/calls" params={{ company }} search={of} className="n">
      {children}
    </Link>
  );
}
