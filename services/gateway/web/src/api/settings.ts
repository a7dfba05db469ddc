/** The parts of the configuration that quality leads and planners change, with the keys of the operator's document. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from './client';
import type { components } from './schema';

export type Settings = components['schemas']['trunkline.directory.v1.Settings'];
export type SettingsResult = components['schemas']['trunkline.directory.v1.SettingsResult'];

const PATHS = {
  quality: '/v1/companies/{company_id}/quality-settings',
  exam: '/v1/companies/{company_id}/exam-settings',
  scorecards: '/v1/scorecard-settings',
  planning: '/v1/planning-settings',
} as const;

export type SettingsSection = keyof typeof PATHS;

export interface SettingsChange {
  /** The keys to set; null resets one. */
  fields: object;
  /** Their values as the author saw them, null for a default. */
  previous: object;
  comment?: string;
}

/** All sections have the same messages, so one path's types serve them all. The operator's paths ignore the company. */
const pathOf = (section: SettingsSection) => PATHS[section] as typeof PATHS.quality;

export const settingsQuery = (section: SettingsSection, company = '') =>
  queryOptions({
    queryKey: ['settings', section, company],
    queryFn: async ({ signal }) => {
      const answer = await body(api.GET(pathOf(section), { params: { path: { company_id: company } }, signal }));
      return answer.settings as Settings;
    },
    gcTime: 0,
  });

export async function changeSettings(section: SettingsSection, company: string, of: SettingsChange) {
  const change = {
    json: JSON.stringify(of.fields),
    previousJson: JSON.stringify(of.previous),
    comment: of.comment ?? '',
  };
  const answer = await body(api.POST(pathOf(section), { params: { path: { company_id: company } }, body: { change } }));
  return answer.result as SettingsResult;
}
