/** The live state of an agent's digital contacts: one stream for all of them. */

import { useEffect, useState, useSyncExternalStore } from 'react';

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

/** When this tab was last shown, by the computer's clock, on which all tabs agree. */
let shownAt = 0;

/** A paused tab asks whether the other one is still there, and takes over without an answer. A closing tab may send nothing. */
const TAKE_OVER_MS = { ask: 2000, resume: 5000 };

/** All tabs share six HTTP/1.1 connections, so of an agent's hidden tabs only the last one shown keeps its stream. */
function watchTabs(agentId: string, setPaused: (paused: boolean) => void): () => void {
  const tabs = new BroadcastChannel(`trunkline-desk-${agentId}`);
  let timers: number[] = [];
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no target origin
  const post = () => tabs.postMessage(shownAt);
  const pause = (paused: boolean) => {
    timers.forEach(clearTimeout);
    timers = paused
      ? [window.setTimeout(post, TAKE_OVER_MS.ask), window.setTimeout(() => pause(false), TAKE_OVER_MS.resume)]
      : [];
    setPaused(paused);
  };
  const announce = () => {
    if (!document.hidden) {
      shownAt = new Date().getTime();
      pause(false);
    }
    post();
  };
  tabs.addEventListener('message', ({ data }: MessageEvent<number>) => {
    if (data > shownAt) pause(document.hidden);
    else if (data < shownAt) post();
  });
  document.addEventListener('visibilitychange', announce);
  announce();
  return () => {
    pause(false);
    tabs.close();
    document.removeEventListener('visibilitychange', announce);
  };
}

/** Channels is asked only while a digital contact is `expected`. */
export function useWork(agentId: string, expected: boolean): Snapshot<WorkItem> {
  const [paused, setPaused] = useState(false);
  useEffect(() => watchTabs(agentId, setPaused), [agentId]);
  const { listen, now } = expected ? streamOf(agentId) : IDLE;
  return useSyncExternalStore(paused ? IDLE.listen : listen, now);
}
