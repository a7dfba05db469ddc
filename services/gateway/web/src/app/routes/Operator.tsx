import { Outlet } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { Missing } from './Missing';
import { useMay } from '../session';

/** The supervisors' pages. For others they are not there. */
export function Operator(): ReactNode {
  return useMay('supervise') ? <Outlet /> : <Missing />;
}

/** The administrators' pages. */
export function Administrator(): ReactNode {
  return useMay('configure') ? <Outlet /> : <Missing />;
}
