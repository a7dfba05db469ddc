/** Forecasts, their adjustments, the agents that they need, and what-if. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Forecast = Schemas['trunkline.workforce.v1.GetForecastResponse'];
export type ForecastDay = Schemas['trunkline.workforce.v1.ForecastDay'];
export type Accuracy = Schemas['trunkline.workforce.v1.ForecastAccuracy'];
export type Adjustment = Schemas['trunkline.workforce.v1.ForecastAdjustment'];
export type AdjustmentInput = Schemas['trunkline.workforce.v1.AdjustmentInput'];
export type UnusualDay = Schemas['trunkline.workforce.v1.UnusualDay'];
export type StaffGroup = Schemas['trunkline.workforce.v1.StaffGroupView'];
export type StaffingDay = Schemas['trunkline.workforce.v1.StaffingDay'];
export type Scenario = Schemas['trunkline.workforce.v1.Scenario'];
export type Comparison = Schemas['trunkline.workforce.v1.WhatIfComparison'];
export type WhatIfResult = Schemas['trunkline.workforce.v1.WhatIfResult'];
export type WhatIfQueues = Schemas['trunkline.workforce.v1.WhatIfQueues'];
export type WhatIfDay = Schemas['trunkline.workforce.v1.WhatIfDay'];
export type WhatIfCompany = Schemas['trunkline.workforce.v1.WhatIfCompany'];

const EVERY_MS = 60_000;
const refetchInterval = unlessAbsent(EVERY_MS);

/** The start of the key of every query that an adjustment changes. */
export const FORECAST_KEY = ['forecast'];

/** Seven days from `date`. */
export const forecastQuery = (company_id: string, date: string, queueIds: string[]) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'days', company_id, date, queueIds],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/companies/{company_id}/forecast', {
          params: { path: { company_id }, query: { date, queueIds } },
          signal,
        }),
      ),
    refetchInterval,
  });

export const accuracyQuery = (company_id: string, queueIds: string[]) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'accuracy', company_id, queueIds],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/companies/{company_id}/forecast/accuracy', {
          params: { path: { company_id }, query: { queueIds } },
          signal,
        }),
      ),
    staleTime: EVERY_MS,
  });

export const adjustmentsQuery = (company_id: string) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'adjustments', company_id],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/forecast/adjustments', { params: { path: { company_id } }, signal })),
    refetchInterval,
  });

export const staffGroupsQuery = queryOptions({
  queryKey: [...FORECAST_KEY, 'groups'],
  queryFn: ({ signal }) => body(api.GET('/v1/staff-groups', { signal })),
  staleTime: EVERY_MS,
});

export const needQuery = (staff_group_id: string, date: string) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'need', staff_group_id, date],
    queryFn: ({ signal }) =>
      body(
        api.GET('/v1/staff-groups/{staff_group_id}/need', {
          params: { path: { staff_group_id }, query: { date } },
          signal,
        }),
      ),
    staleTime: EVERY_MS,
  });

/** A planner's adjustment, or else a client's promotion. */
export function adjust(company_id: string, planner: boolean, input: AdjustmentInput, author: string): Promise<unknown> {
  const params = { path: { company_id } };
  return planner
    ? body(api.POST('/v1/companies/{company_id}/forecast/adjustments', { params, body: { adjustment: input, author } }))
    : body(api.POST('/v1/companies/{company_id}/forecast/promotions', { params, body: { promotion: input, author } }));
}

export const withdraw = ({ companyId, adjustmentId }: Adjustment, planner: boolean, author: string) =>
  body(
    api.POST(`/v1/companies/{company_id}/forecast/${planner ? 'adjustments' : 'promotions'}/{adjustment_id}:withdraw`, {
      params: { path: { company_id: companyId, adjustment_id: adjustmentId } },
      body: { author },
    }),
  );

export const runWhatIf = (staff_group_id: string, scenario: Scenario, priced: boolean) =>
  body(
    api.POST(`/v1/staff-groups/{staff_group_id}:${priced ? 'priceWhatIf' : 'runWhatIf'}`, {
      params: { path: { staff_group_id } },
      body: { scenario },
    }),
  );

export const sharingSaving = (companyIds: string[], date: string) =>
  body(api.GET('/v1/sharing-saving', { params: { query: { companyIds, date } } }));
