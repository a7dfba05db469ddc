/** The defaults of new definitions. */

import { freeExtensions } from '../agents/channels';
import type { Setup } from '../changes/context';
import type { Fields, Kind } from '../changes/edits';
import { BLANK_INBOXES, channelOf, type InboxKind } from '../forms/inboxKinds';

/** The values with which a new definition begins. */
export function blank({ items, name: nameOf, newId }: Setup, kind: Kind, name: string, client: string): Fields {
  const first = (of: Kind) =>
    items(of).find((it) => it.companyId === client && it.change !== 'removed' && !it.value.channel)?.key;
  const id = newId(kind, client && name !== nameOf(client) ? `${client.slice(4)} ${name}` : name);
  switch (kind) {
    case 'company':
      return { id, name, service_level_threshold: '20s' };
    case 'queue':
      return { id, name, offer_timeout: '20s', wrap_up: '30s' };
    case 'flow':
      return { id, name, queue: first('queue') };
    case 'script':
    case 'canned_reply':
      return { id, title: name, text: '' };
    case 'calendar':
      return { id, name, time_zone: items('operator')[0]?.value.time_zone, open: ['mon-fri 09:00-18:00'] };
    case 'number':
      return { number: name, flow: first('flow') };
    case 'blocklist_entry':
      return { number: name, reason: '' };
    case 'contract':
      return { id, version: 1, prices: [{ name: '', measure: 'contact_time', price: '0.00 EUR per minute' }] };
    case 'agent':
      return { id, name, sip_user: freeExtensions(items('agent'))() };
    default:
      return { id, name };
  }
}

/** The keys of a new inbox, and the queue to add if its client has none of the right channel. */
export function inboxParts(setup: Setup, kind: InboxKind, name: string, client: string): [Fields, Fields | undefined] {
  const channel = channelOf(kind) ?? 'chat';
  const queues = setup.items('queue').filter((it) => it.companyId === client && it.change !== 'removed');
  const queue = queues.find((it) => it.value.channel === channel)?.key;
  const added = queue ? undefined : ({ ...blank(setup, 'queue', name, client), channel } as Fields);
  return [{ queue: queue ?? added?.id, [kind]: BLANK_INBOXES[kind] }, added];
}
