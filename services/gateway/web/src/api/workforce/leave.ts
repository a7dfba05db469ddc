/** Leave: requests, balances and the calendar of a staff group. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type AgentLeave = Schemas['trunkline.workforce.v1.GetAgentLeaveResponse'];
export type LeaveBalance = Schemas['trunkline.workforce.v1.LeaveBalance'];
export type LeaveCalendar = Schemas['trunkline.workforce.v1.GetLeaveCalendarResponse'];
/** `quotaCount` is absent on a day without a quota. */
export type LeaveDay = Omit<Schemas['trunkline.workforce.v1.LeaveDay'], 'quotaCount'> & { quotaCount?: number };
export type LeaveRequest = Schemas['trunkline.workforce.v1.RequestLeaveRequest'];

const ofAgent = (agent_id: string) => ({ path: { agent_id } });

/** Year 0 is the present one. */
export const agentLeaveQuery = (agent: string, yearNumber = 0) =>
  queryOptions({
    queryKey: ['rosters', 'agentLeave', agent, yearNumber],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/agents/{agent_id}/leave', { params: { ...ofAgent(agent), query: { yearNumber } }, signal })),
    refetchInterval: unlessAbsent(30_000),
  });

export const leaveCalendarQuery = (staff_group_id: string, month: string) =>
  queryOptions({
    queryKey: ['rosters', 'leaveCalendar', staff_group_id, month],
    queryFn: ({ signal }) => {
      const params = { path: { staff_group_id }, query: { month } };
      return body(api.GET('/v1/staff-groups/{staff_group_id}/leave', { params, signal }));
    },
    refetchInterval: unlessAbsent(30_000),
  });

export const requestLeave = (agent: string, request: LeaveRequest) =>
  body(api.POST('/v1/agents/{agent_id}/leave', { params: ofAgent(agent), body: request }));

export const recordAbsence = (agent: string, request: Schemas['trunkline.workforce.v1.RecordAbsenceRequest']) =>
  body(api.POST('/v1/agents/{agent_id}/absences', { params: ofAgent(agent), body: request }));

export const setLeaveAllowance = (agent: string, request: Schemas['trunkline.workforce.v1.SetLeaveAllowanceRequest']) =>
  body(api.POST('/v1/agents/{agent_id}/leave-allowances', { params: ofAgent(agent), body: request }));
