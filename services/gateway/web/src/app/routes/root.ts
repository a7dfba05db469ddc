import { createRootRoute, retainSearchParams } from '@tanstack/react-router';

import { knownZone } from '../../format/time';
import { values, type Search } from '../searchValues';
import { Shell } from '../shell/Shell';
import { Missing } from './Missing';

/** These pages are small and share most of their code, so they load together. */
export const settingsPages = () => import('../../pages/settings/pages');

export const root = createRootRoute({
  component: Shell,
  notFoundComponent: Missing,
  validateSearch: (search: Search): { zone?: string; client?: string } => {
    const { zone, client } = values('zone', 'client')(search);
    return { zone: zone && knownZone(zone) ? zone : undefined, client };
  },
  search: { middlewares: [retainSearchParams(['zone', 'client'])] },
});
