/** A staff group for the scene's two voice queues, and its rosters. */

import { parseDate, startOfWeek } from '@internationalized/date';

import type { Cluster } from '../support/cluster';
import { REFUNDS, SUPPORT, today } from '../support/scene';

export const GROUP = 'stg_helio';
export const ROSTER = '/v1/staff-groups/{staff_group_id}/rosters/{week}';

export const csv = (lines: string[]): string => Buffer.from(lines.join('\n')).toString('base64');

/** The dates of the week after next, by their number from Monday on. */
export function laterWeek(): (day: number) => string {
  const monday = startOfWeek(parseDate(today()), 'en-GB').add({ weeks: 2 });
  return (days) => monday.add({ days }).toString();
}

/** Applies the staff group with the operator's `rosters`, and further agents. */
export function addStaffGroup(cluster: Cluster, rosters: string, agents: string[] = []): Promise<void> {
  const planning = `operator:
  staff_groups: [{ id: ${GROUP}, name: Helio, queues: [${SUPPORT.id}, ${REFUNDS.id}] }]
  rosters: ${rosters}\n`;
  cluster.document = cluster.document.replace('operator:\n', planning);
  return cluster.add({ agents });
}

/** Four weeks of half-hours from 09:00 to 17:00. Each queue has its calls and their handle time in seconds, as `60,240`. */
export function historyLines(support: string, refunds: string): string[] {
  const lines = ['Date,Time,Queue,Offered,AHT (seconds)'];
  for (let days = 1; days <= 28; days++) {
    for (let half = 18; half < 34; half++) {
      const at = `${parseDate(today()).subtract({ days })},${String(half >> 1).padStart(2, '0')}:${half % 2 ? 30 : '00'}`;
      lines.push(`${at},Technical support,${support}`, `${at},Refunds,${refunds}`);
    }
  }
  return lines;
}

export async function importHistory(cluster: Cluster, company_id: string, lines: string[]): Promise<void> {
  await cluster.post('/v1/companies/{company_id}/forecast/imports', {
    company_id,
    file: { content: csv(lines), fileName: 'history.csv', kind: 'INTERVAL_IMPORT_KIND_HISTORY' },
    author: 'portal test',
  });
}

/** Publishes the week of a date. A shift is `agent,date,start,end`. */
export async function publishShifts(cluster: Cluster, date: string, shifts: string[]): Promise<void> {
  const week = { staff_group_id: GROUP, week: date };
  await cluster.post(`${ROSTER}/import`, { ...week, content: csv(['agent,date,start,end', ...shifts]) });
  await cluster.post(`${ROSTER}/publication`, { ...week, author: 'portal test' });
}
