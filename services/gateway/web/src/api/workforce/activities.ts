/** Meetings, coaching and training in a draft. */

import { api, body } from '../client';
import type { Week } from '../rosters';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type ActivityPlan = Schemas['trunkline.workforce.v1.PlanActivityResponse'];

export const planActivity = (path: Week, request: Schemas['trunkline.workforce.v1.PlanActivityRequest']) =>
  body(api.POST('/v1/staff-groups/{staff_group_id}/rosters/{week}/activities', { params: { path }, body: request }));
