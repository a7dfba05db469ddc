/** The live state of an agent's digital contacts: one stream for all of them. */

import { useSyncExternalStore } from 'react';

import type { components } from '../schema';
import { Watched, type Snapshot } from '../watched';

type Schemas = components['schemas'];
type Message = Schemas['trunkline.channels.v1.WatchWorkResponse'];
export type WorkItem = Schemas['trunkline.channels.v1.WorkItem'];

const streams = new Map<string, Watched<Message, WorkItem>>();
const NONE: Snapshot<WorkItem> = { all: null, heardAt: 0, error: null, stale: false };
const IDLE = { listen: () => () => {}, now: () => NONE };

function streamOf(agentId: string): Watched<Message, WorkItem> {
  const known = streams.get(agentId);
  if (known) return known;
  const stream = new Watched<Message, WorkItem>({
    path: () => `/v1/agents/${agentId}/work:watch`,
    othersKnow: false,
    placeless: true,
    whole: () => true,
    changed: (message) => message.items,
    gone: () => [],
    id: (it) => it.contactId,
    stale: () => false,
  });
  streams.set(agentId, stream);
  return stream;
}

/** Whether this desk is hidden and another tab's was shown after it. */
let superseded = false;

/** All tabs share six HTTP/1.1 connections, so of the hidden desks only the last one shown keeps its stream. */
function watchTabs(changed: () => void): () => void {
  const tabs = new BroadcastChannel('trunkline-desk');
  const set = (value: boolean) => {
    superseded = value;
    changed();
  };
  const announce = () => {
    if (document.hidden) return;
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no target origin
    tabs.postMessage('shown');
    set(false);
  };
  tabs.addEventListener('message', () => set(document.hidden));
  document.addEventListener('visibilitychange', announce);
  announce();
  return () => {
    tabs.close();
    document.removeEventListener('visibilitychange', announce);
  };
}

/** Channels is asked only while a digital contact is `expected`. */
export function useWork(agentId: string, expected: boolean): Snapshot<WorkItem> {
  const paused = useSyncExternalStore(watchTabs, () => superseded);
  const { listen, now } = expected ? streamOf(agentId) : IDLE;
  return useSyncExternalStore(paused ? IDLE.listen : listen, now);
}
