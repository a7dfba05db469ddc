import { useQuery } from '@tanstack/react-query';

import { sessionQuery, type Role, type Session } from '../api/session';
import { session } from '../session/key';

/** Who reads. The shell shows no page before it knows. */
export function useSession(): Session {
  const { data } = useQuery(sessionQuery(session.now()));
  return data ?? { scope: 'company', companies: [] };
}

/** Where the gateway knows keys alone, the operator's may do everything. */
export const roleOf = ({ role, scope }: Session): Role => role ?? (scope === 'operator' ? 'administrator' : 'reader');

/** The permission that each of the portal's features needs. */
const PERMISSIONS = {
  supervise: 'floor.read',
  monitor: 'calls.monitor',
  skills: 'agents.skills',
  message: 'agents.message',
  handle: 'contacts.handle',
  plan: 'workforce.read',
  adjust: 'workforce.plan',
  forecast: 'forecasts.read',
  announce: 'forecasts.announce',
  configure: 'configuration.read',
  editPrompts: 'configuration.write',
  invoice: 'invoices.write',
  margins: 'margins.read',
  access: 'access.read',
  audit: 'audit.read',
  privacy: 'privacy.manage',
  reports: 'reports.read',
  contacts: 'contacts.read',
  invoices: 'invoices.read',
  exports: 'exports.read',
  answer: 'disputes.answer',
  proposals: 'approvals.read',
  approve: 'approvals.decide',
  override: 'configuration.write',
  knowledge: 'knowledge.read',
  writeKnowledge: 'knowledge.write',
  certifications: 'certifications.read',
  certify: 'certifications.write',
  trial: 'trials.read',
  judge: 'trials.decide',
  raise: 'defects.raise',
  fix: 'defects.fix',
  dispute: 'disputes.write',
  export: 'exports.write',
  quality: 'quality.read',
  evaluate: 'evaluations.write',
  appeal: 'evaluations.appeal',
  calibrate: 'calibrations.score',
  kpis: 'kpis.read',
  ownQuality: 'quality.own',
  listen: 'recordings.listen',
  threads: 'threads.read',
  campaigns: 'campaigns.read',
  dial: 'campaigns.control',
  configureCampaign: 'campaigns.configure',
  leads: 'leads.read',
  changeLeads: 'leads.write',
  configureQuality: 'quality.configure',
  configureExam: 'exams.write',
  configureScorecards: 'scorecards.write',
  configurePlanning: 'workforce.configure',
} as const;
export type Feature = keyof typeof PERMISSIONS;

/** Whether the session has the permission, so that no page offers what the gateway refuses. */
export const may = (who: Session, feature: Feature): boolean =>
  who.permissions?.includes(PERMISSIONS[feature]) ?? false;

export const useMay = (feature: Feature): boolean => may(useSession(), feature);

/** Whether the reader may see and change a staff group as a whole. Its need and its roster may be about other clients too. */
export const useMayPlanGroups = (): boolean => !useSession().limited;
