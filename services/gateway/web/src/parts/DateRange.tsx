import './dateRange.css';

import { lazy, Suspense, type ComponentProps, type ReactNode } from 'react';

// The picker weighs twenty times as much as the pages that use it, so their figures do not wait for it.
const Picker = lazy(() => import('./DateRangePicker').then((it) => ({ default: it.DateRange })));

/** Two days, typed or picked from a calendar. */
export function DateRange(props: ComponentProps<typeof Picker>): ReactNode {
  return (
    <Suspense fallback={<div className="range-loading" />}>
      <Picker {...props} />
    </Suspense>
  );
}
