/** The settings of one campaign, with the keys of the operator's document. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import type { CampaignPath } from './lists';

export type CampaignSettings = components['schemas']['trunkline.directory.v1.GetCampaignSettingsResponse'];

const SETTINGS = '/v1/companies/{company_id}/campaigns/{campaign_id}/settings';

export const settingsQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'settings'],
    queryFn: ({ signal }) => body(api.GET(SETTINGS, { params: { path }, signal })),
    gcTime: 0,
  });

export function changeSettings(path: CampaignPath, fields: object, previous: object) {
  const change = { json: JSON.stringify(fields), previousJson: JSON.stringify(previous) };
  return body(api.POST(SETTINGS, { params: { path }, body: change }));
}
