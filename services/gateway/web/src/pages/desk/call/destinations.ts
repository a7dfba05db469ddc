/** The entries of the directory. */

import type { TransferTarget } from '../../../api/desk/call';
import type { Colleague, TransferTargets } from '../../../api/desk/day';

export type Destination = { id: string; to: TransferTarget } & (
  | { kind: 'agent'; colleague: Colleague }
  | { kind: 'queue'; queue: TransferTargets['queues'][number] }
  | { kind: 'number' }
);

/** The international number that a search is, if it is one. */
export function numberIn(search: string): string | undefined {
  return /^\+\d{7,15}$/.exec(search.replace(/[\s()-]/g, ''))?.[0];
}

/** What a search has found. Without a search the few queues come before the many colleagues. */
export function destinations(found: TransferTargets | undefined, search: string): Destination[] {
  const number = numberIn(search);
  if (number) return [{ kind: 'number', id: number, to: { toNumber: number } }];
  const agents = (found?.colleagues ?? []).map((colleague): Destination => {
    const id = colleague.colleagueId;
    return { kind: 'agent', id, to: { toAgentId: id }, colleague };
  });
  const queues = (found?.queues ?? []).map((queue): Destination => {
    const id = queue.backlog?.queueId ?? '';
    return { kind: 'queue', id, to: { toQueueId: id }, queue };
  });
  return search ? [...agents, ...queues] : [...queues, ...agents];
}

/** Keeps the order in which the agent first saw the entries, so that none moves away when its presence changes. */
export function inOrder(entries: Destination[], ids: string[]): Destination[] {
  const place = ({ id }: Destination) => (ids.includes(id) ? ids.indexOf(id) : ids.length);
  return entries.toSorted((one, other) => place(one) - place(other));
}
