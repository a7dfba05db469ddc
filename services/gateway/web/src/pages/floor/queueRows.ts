/** The queues of the floor and the wallboard: what waits now, joined with today's figures and the alerts. */

import { useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';

import { figuresQuery, rosterQuery, type Alert, type FloorFilter, type QueueToday } from '../../api/floor';
import { useQueues, type Queue } from '../../api/operator';
import { figuresOf, type ServiceFigures } from '../../report/figures/serviceCounts';

export interface QueueRow {
  queue: Queue;
  /** `undefined` while reporting has not answered for the queue. */
  today: QueueToday | undefined;
  longWait: boolean;
  atRisk: boolean;
  /** The service level of the last 30 minutes, when that and not today's raised the alert. */
  recentLevel: number | undefined;
}

export const isTroubled = (row: QueueRow): boolean => row.longWait || row.atRisk || Boolean(row.queue.switched);

const offered = (row: QueueRow) => Number(row.today?.counts?.offeredCount ?? 0);

const worstFirst = (one: QueueRow, other: QueueRow): number =>
  Number(isTroubled(other)) - Number(isTroubled(one)) ||
  other.queue.waitingCount - one.queue.waitingCount ||
  offered(other) - offered(one);

/** The sum of several queues; unknown while one of them is. */
export const figuresOfRows = (rows: QueueRow[]): ServiceFigures | undefined =>
  rows.every((it) => it.today) ? figuresOf(...rows.map((it) => it.today?.counts)) : undefined;

/** The API has no name for voice: it is the zero value. */
export const channelName = (channel: string): string =>
  channel === 'CHANNEL_UNSPECIFIED' ? 'voice' : channel.replace('CHANNEL_', '').toLowerCase();

/** The queues that pass the filters, the worst first, and their total. */
export function useQueueRows(
  { client, team, channel }: FloorFilter & { channel?: string | undefined },
  alerts: Alert[] | undefined,
) {
  const queues = useQueues();
  const figures = useQuery(figuresQuery(false));
  const roster = useQuery(rosterQuery).data;
  const companies = figures.data?.companies;
  const rows = useMemo(() => {
    const today = new Map(companies?.flatMap((company) => company.queues.map((it) => [it.queueId, it])));
    const chosen = roster?.queues.filter(
      (it) => (!team || it.teamIds.includes(team)) && (!channel || channelName(it.channel) === channel),
    );
    const chosenIds = team || channel ? new Set(chosen?.map((it) => it.queueId)) : undefined;
    const alerted = (kind: Alert['kind']) =>
      new Map(alerts?.flatMap((it) => (it.kind === kind ? it.subjects : [])).map((it) => [it.queueId, it]));
    const [longWaits, atRisk] = [alerted('ALERT_KIND_LONG_WAIT'), alerted('ALERT_KIND_SERVICE_LEVEL')];
    const recentLevel = (queueId: string) => {
      const breach = atRisk.get(queueId);
      return breach?.recent ? breach.levelBasisPoints / 10_000 : undefined;
    };
    return (queues.all ?? [])
      .filter((it) => (!client || it.companyId === client) && (!chosenIds || chosenIds.has(it.queueId)))
      .map((queue): QueueRow => ({
        queue,
        today: today.get(queue.queueId),
        longWait: longWaits.has(queue.queueId),
        atRisk: atRisk.has(queue.queueId),
        recentLevel: recentLevel(queue.queueId),
      }))
      .toSorted(worstFirst);
  }, [queues.all, companies, roster, alerts, client, team, channel]);
  // A contact that passes through two queues is in two rows, but once in its client's total.
  const clients = companies?.filter((it) => !client || it.companyId === client) ?? [];
  const summed = queues.all ? figuresOfRows(rows) : undefined;
  const total = summed && !team && !channel ? figuresOf(...clients.map((it) => it.total)) : summed;
  return { rows, total, queues, figures };
}
