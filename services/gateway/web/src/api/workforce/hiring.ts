/** A staff group's hiring plan. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { FORECAST_KEY } from '../reports/forecast';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type HiringAssumptions = Required<Schemas['trunkline.workforce.v1.HiringAssumptions']>;
export type HiringPlan = Schemas['trunkline.workforce.v1.HiringPlan'];
export type HiringMonth = Schemas['trunkline.workforce.v1.HiringMonth'];
export type HiringClass = Schemas['trunkline.workforce.v1.HiringClass'];
export type Arrangement = Schemas['trunkline.workforce.v1.SharingArrangement'];
export type ArrangementMonth = Schemas['trunkline.workforce.v1.ArrangementMonth'];

export const hiringQuery = (staff_group_id: string, assumptions: HiringAssumptions, priced: boolean) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'hiring', staff_group_id, assumptions, priced],
    queryFn: ({ signal }) =>
      body(
        api.POST(`/v1/staff-groups/{staff_group_id}:${priced ? 'priceHiring' : 'planHiring'}`, {
          params: { path: { staff_group_id } },
          body: { assumptions },
          signal,
        }),
      ),
    // A plan takes the server seconds.
    refetchOnWindowFocus: false,
  });
