/** Where a caller can be transferred to. */

import type { TransferTarget } from '../../api/desk/desk';
import type { DisplayName } from '../../api/desk/directory';
import { phone } from '../../format/names';
import { isVoice } from '../staff/activity';

export const KINDS = ['agent', 'queue'] as const;
export type Kind = (typeof KINDS)[number];

export interface Destination {
  id: string;
  name: string;
  kind: Kind | 'number';
  to: TransferTarget;
}

/** The agent's colleagues and the voice queues of the caller's client, by name. */
export function destinations(names: DisplayName[], agentId: string, companyId: string): Destination[] {
  const all = names.flatMap((it): Destination[] => {
    const { id, name } = it;
    if (it.removed || id === agentId) return [];
    if (id.startsWith('agt_')) return [{ id, name, kind: 'agent', to: { toAgentId: id } }];
    const takesCaller = id.startsWith('que_') && it.companyId === companyId && isVoice(it);
    return takesCaller ? [{ id, name, kind: 'queue', to: { toQueueId: id } }] : [];
  });
  const collator = new Intl.Collator();
  return all.toSorted((one, other) => collator.compare(one.name, other.name));
}

/** The destinations whose name has every word of `text`. An international number is a destination of its own. */
export function matching(all: Destination[], text: string): Destination[] {
  const number = text.replace(/[\s()-]/g, '');
  if (/^\+\d{7,15}$/.test(number))
    return [{ id: number, name: phone(number), kind: 'number', to: { toNumber: number } }];
  const words = text.toLocaleLowerCase().split(/\s+/);
  return all.filter(({ name }) => words.every((word) => name.toLocaleLowerCase().includes(word)));
}
