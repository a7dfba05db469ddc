/** Imports of volumes by interval: another system's history, or a client's own forecast. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';
import { FORECAST_KEY } from './forecast';

type Schemas = components['schemas'];
export type IntervalFile = Schemas['trunkline.workforce.v1.IntervalFile'];
export type IntervalPlan = Schemas['trunkline.workforce.v1.PlanIntervalImportResponse'];
export type IntervalImport = Schemas['trunkline.workforce.v1.IntervalImport'];

const IMPORTS = '/v1/companies/{company_id}/forecast/imports';

export const planIntervalImport = (company_id: string, file: IntervalFile, signal: AbortSignal) =>
  body(api.POST(`${IMPORTS}:plan`, { params: { path: { company_id } }, body: { file }, signal }));

export const importIntervals = (company_id: string, file: IntervalFile) =>
  body(api.POST(IMPORTS, { params: { path: { company_id } }, body: { file } }));

export const intervalImportsQuery = (company_id: string) =>
  queryOptions({
    queryKey: [...FORECAST_KEY, 'imports', company_id],
    queryFn: ({ signal }) => body(api.GET(IMPORTS, { params: { path: { company_id } }, signal })),
    refetchInterval: unlessAbsent(60_000),
  });

export const withdrawIntervalImport = ({ companyId, importId }: IntervalImport, author: string) =>
  body(
    api.POST(`${IMPORTS}/{import_id}:withdraw`, {
      params: { path: { company_id: companyId, import_id: importId } },
      body: { author },
    }),
  );
