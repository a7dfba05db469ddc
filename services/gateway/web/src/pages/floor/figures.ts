/** Today's figures of queues and agents. Reporting computes them; the floor only adds up numerators and denominators. */

import { useQueries, type UseQueryResult } from '@tanstack/react-query';
import { useMemo } from 'react';

import { reportQuery, termsQuery, type Figures, type Report, type Term, type Terms } from '../../api/reports/reporting';
import { useNow } from '../../app/now';
import { dayOf } from '../../format/time';
import { useFormats } from '../../i18n/text';
import type { Read } from '../../parts/Late';
import { USUAL } from '../../report/figures/tally';

const REFRESH_MS = { queue: 15_000, agent: 60_000, terms: 60_000 };

/** A metric over several rows; `undefined` when there was nothing to measure. */
export function metricOf(rows: Figures[], metric: string, variant?: string): number | undefined {
  let [above, below] = [0, 0];
  for (const { metrics } of rows) {
    const found = metrics.find((it) => it.metric === metric && (!variant || it.variant === variant));
    above += Number(found?.numerator ?? 0);
    below += Number(found?.denominator ?? 0);
  }
  return below > 0 ? above / below : undefined;
}

/** The contacts that the average handling time is taken over. */
export const handledCount = (rows: Figures[]): number =>
  rows.reduce(
    (sum, it) => sum + Number(it.metrics.find(({ metric }) => metric === 'average_handling_time')?.denominator ?? 0),
    0,
  );

export interface ServiceLevel {
  level: number | undefined;
  target: number | undefined;
  missed: boolean;
}

/**
 * A queue's service level today, with the target of the term that covers it. A term may span several queues and have a
 * threshold of its own, so a queue counts as below target only while reporting finds the whole term below it too.
 */
export function serviceLevelOf(queueId: string, figures: Figures[], terms: Term[]): ServiceLevel {
  const term = terms.find(
    (it) => it.metric === 'service_level' && (it.queueIds.length === 0 || it.queueIds.includes(queueId)),
  );
  const level =
    metricOf(figures, 'service_level', term?.definition || USUAL) ?? metricOf(figures, 'service_level', USUAL);
  if (!term?.agreed) return { level, target: undefined, missed: false };
  const { today, agreed } = term;
  const target = agreed.basisPoints / 10_000;
  const termMissed = today !== undefined && today.basisPoints < agreed.basisPoints;
  return { level, target, missed: termMissed && level !== undefined && level < target };
}

export interface Today extends Read {
  /** The clients whose report has arrived, with their totals. For the others nothing is known, not even zero. */
  known: Map<string, Figures | undefined>;
  /** By queue or agent: one row for each client. */
  rows: Map<string, Figures[]>;
}

function merged(reads: UseQueryResult<Report>[]): Today {
  const reports = reads.flatMap((it) => (it.data && !it.isPlaceholderData ? [it.data] : []));
  const rows = new Map<string, Figures[]>();
  for (const { queueId, agentId, figures } of reports.flatMap((it) => it.rows)) {
    const id = queueId || agentId;
    if (figures) rows.set(id, [...(rows.get(id) ?? []), figures]);
  }
  const failed = reads.find((it) => it.error);
  const known = new Map(reports.map((it) => [it.companyId, it.total]));
  return { known, rows, error: failed?.error, dataUpdatedAt: failed?.dataUpdatedAt ?? 0 };
}

export function useToday(companies: string[], by: 'queue' | 'agent'): Today {
  const { zone: timeZone } = useFormats();
  const period = dayOf(useNow(60_000), timeZone).toString();
  const query = (company: string) => ({
    ...reportQuery(company, { period, timeZone, by }),
    refetchInterval: REFRESH_MS[by],
  });
  return useQueries({ queries: companies.map(query), combine: merged });
}

const slowTermsQuery = (company: string) => ({ ...termsQuery(company), refetchInterval: REFRESH_MS.terms });
const termLists = (reads: UseQueryResult<Terms>[]) => reads.map((it) => it.data?.terms);

/** The terms of each client; `undefined` until they have arrived. */
export function useTerms(companies: string[]): Map<string, Term[] | undefined> {
  const lists = useQueries({ queries: companies.map(slowTermsQuery), combine: termLists });
  return useMemo(() => new Map(companies.map((id, index) => [id, lists[index]])), [companies, lists]);
}
