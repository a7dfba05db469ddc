import type { ComponentProps, ReactNode } from 'react';

import { Shortcuts } from '../../pages/staff/Shortcuts';
import { VIEW_PAGES } from './places';

type Keys = ComponentProps<typeof Shortcuts>['of'];

const OF_TABLES: Keys = [
  ['J, K', 'shortcuts.nextRow'],
  ['Enter', 'shortcuts.openRow'],
];
const OF_SETUP: Keys = [
  ['F', 'setup.keys.find'],
  ['N', 'setup.new'],
  ['Ctrl Enter', 'setup.keys.review'],
];

/** The list that `?` opens. The desk and the floor have their own. */
export function PageShortcuts({ route }: { route: string }): ReactNode {
  if (route === '/desk' || route === '/floor') return null;
  const ofViews: Keys = VIEW_PAGES.some((it) => it.to === route) ? [['V', 'views.save']] : [];
  return (
    <div className="page-shortcuts">
      <Shortcuts of={route.startsWith('/setup') ? OF_SETUP : [...OF_TABLES, ...ofViews]} />
    </div>
  );
}
