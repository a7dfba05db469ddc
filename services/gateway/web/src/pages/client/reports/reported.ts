/** The report that an address asks for. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';

import { reportQuery, type Report } from '../../../api/reports/reporting';
import type { Step } from '../../../format/time';
import { useFormats } from '../../../i18n/text';
import { stretch, type CallSearch } from '../../../report/contacts/calls';
import { tallyOf, type Tally } from '../../../report/figures/tally';
import { isMonth, type Period } from './period';

export interface Stretch {
  from: number;
  to: number;
  /** The queue or the agent that it is about; empty for all, and for contacts without an agent. */
  of: string;
  tally: Tally;
}

export const CHANNELS = ['voice', 'chat', 'email', 'task'] as const;

const STEPS: Record<Step, string> = {
  quarter: 'quarter_hour',
  hour: 'hour',
  day: 'day',
  week: 'week',
  month: 'month',
};

export interface Asked {
  queue?: string | undefined;
  agent?: string | undefined;
  channel?: string | undefined;
  /** `queue` or `agent` instead of steps. */
  by?: 'queue' | 'agent' | undefined;
  /** Unix time whose state of knowledge is wanted; absent for now. */
  asOfMs?: number | undefined;
}

/** A period as the API writes it. A whole month goes by its name, under which its figures are published. */
export function periodText(period: Period): string {
  const { from, to } = period;
  if (isMonth(period)) return String(from).slice(0, 7);
  return from.compare(to) === 0 ? String(from) : `${from}..${to}`;
}

export function useReport(company: string, period: Period, asked: Asked): UseQueryResult<Report> {
  const { zone } = useFormats();
  const { queue, agent, channel, by, asOfMs } = asked;
  const query = {
    period: periodText(period),
    timeZone: zone,
    ...(!by && { step: STEPS[period.step] }),
    ...(queue && { queueId: queue }),
    ...(agent && { agentId: agent }),
    ...(channel && { channel }),
    ...(by && { by }),
    ...(asOfMs && { asOfMs: String(asOfMs) }),
  };
  return useQuery(reportQuery(company, query));
}

export const stretchesOf = (report: Report): Stretch[] =>
  report.rows.map(({ fromMs, toMs, queueId, agentId, figures }) => ({
    // The first and the last week or month may reach beyond the period.
    from: Math.max(Number(fromMs), Number(report.fromMs)),
    to: Math.min(Number(toMs), Number(report.toMs)),
    of: agentId || queueId,
    tally: tallyOf(figures),
  }));

/** The filter for the contacts of a whole report. */
export function callsOfReport(report: Report, { queue, agent, channel }: Asked): CallSearch {
  return { ...stretch(Number(report.fromMs), Number(report.toMs), report.timeZone), queue, agent, channel };
}
