/** The date fields, loaded when a page first shows one: they weigh as much as a whole page may. */

import { lazy, Suspense, type ComponentProps, type ReactNode } from 'react';

const Day = lazy(() => import('./DateField').then((it) => ({ default: it.DayField })));
const Minute = lazy(() => import('./DateField').then((it) => ({ default: it.MinuteField })));

/** A form that is sent before the field has arrived has the day that the field would have shown. */
export function DayField(props: ComponentProps<typeof Day>): ReactNode {
  return (
    <Suspense fallback={<input type="hidden" name={props.name} value={props.value ?? props.defaultValue ?? ''} />}>
      <Day {...props} />
    </Suspense>
  );
}

export function MinuteField(props: ComponentProps<typeof Minute>): ReactNode {
  return (
    <Suspense>
      <Minute {...props} />
    </Suspense>
  );
}
