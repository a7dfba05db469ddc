/** Files of a client's data, made once or again and again. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { absent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Export = Schemas['trunkline.reporting.v1.Export'];
export type Schedule = Schemas['trunkline.reporting.v1.Schedule'];
type ExportWanted = Schemas['trunkline.reporting.v1.CreateExportRequest'];
type ScheduleWanted = Schemas['trunkline.reporting.v1.CreateScheduleRequest'];

const MAKING_MS = 1000;
const QUIET_MS = 30_000;

const path = (company: string) => ({ path: { company_id: company } });

/** The newest first; asked for again sooner while one is being made. */
export const exportsQuery = (company: string) =>
  queryOptions({
    queryKey: ['exports', company],
    queryFn: ({ signal }) => body(api.GET('/v1/companies/{company_id}/exports', { params: path(company), signal })),
    refetchInterval: ({ state }) => {
      if (absent(state.error)) return false;
      return state.data?.exports.some((it) => it.state === 'waiting' || it.state === 'running') ? MAKING_MS : QUIET_MS;
    },
  });

export const schedulesQuery = (company: string) =>
  queryOptions({
    queryKey: ['schedules', company],
    queryFn: ({ signal }) => body(api.GET('/v1/companies/{company_id}/schedules', { params: path(company), signal })),
  });

export const makeExport = (company: string, wanted: ExportWanted) =>
  body(api.POST('/v1/companies/{company_id}/exports', { params: path(company), body: wanted }));

export const addSchedule = (company: string, wanted: ScheduleWanted) =>
  body(api.POST('/v1/companies/{company_id}/schedules', { params: path(company), body: wanted }));

export const removeSchedule = (company: string, schedule: string) =>
  body(
    api.DELETE('/v1/companies/{company_id}/schedules/{schedule_id}', {
      params: { path: { company_id: company, schedule_id: schedule } },
    }),
  );
