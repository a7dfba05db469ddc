/** An agent's call as its media node has it, and the commands of call control. They work with any phone. */

import { useSyncExternalStore } from 'react';

import { api, body } from '../client';
import { messages } from '../events';
import { absent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Call = Schemas['trunkline.media.v1.AgentCall'];
export type RecordingAction = Call['recordingActions'][number];
export type TransferTarget = { toAgentId: string } | { toQueueId: string } | { toNumber: string };

export interface CallView {
  call?: Call | undefined;
  /** Why `call` may be outdated. */
  error?: unknown;
}

const NO_CALL: CallView = {};
/** An offer reaches the media node a moment after agent-state shows it. */
const RETRY_MS = 250;
const OUTAGE_RETRY_MS = 1000;
/** The stream outlives a page by this much, so that navigation does not begin it anew. */
const LINGER_MS = 1000;

/** Follows one agent's call while there are listeners and the tab is visible: all tabs share six HTTP/1.1 connections. */
class CallStream {
  private view = NO_CALL;
  private readonly listeners = new Set<() => void>();
  private running: AbortController | undefined;

  constructor(private readonly agentId: string) {
    document.addEventListener('visibilitychange', this.adjust);
  }

  readonly now = (): CallView => this.view;

  readonly listen = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    this.adjust();
    return () => {
      this.listeners.delete(listener);
      setTimeout(this.adjust, LINGER_MS);
    };
  };

  private readonly adjust = (): void => {
    if (this.listeners.size > 0 && !document.hidden) {
      if (!this.running) void this.follow((this.running = new AbortController()).signal);
      return;
    }
    this.running?.abort();
    this.running = undefined;
    if (this.listeners.size === 0) this.view = NO_CALL;
  };

  private show(view: CallView): void {
    this.view = view;
    for (const listener of this.listeners) listener();
  }

  private async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let heard = false;
      try {
        for await (const [{ call }] of messages<CallView>(`/v1/agents/${this.agentId}/call:watch`, '', signal)) {
          heard = true;
          this.show({ call });
        }
      } catch (error) {
        // A stream that breaks is an outage only if it cannot be opened again.
        if (!signal.aborted && !heard) this.show(absent(error) ? NO_CALL : { call: this.view.call, error });
      }
      await new Promise((resolve) => setTimeout(resolve, this.view.error ? OUTAGE_RETRY_MS : RETRY_MS));
    }
  }
}

const streams = new Map<string, CallStream>();
const IDLE = { listen: () => () => {}, now: () => NO_CALL };

function streamOf(agentId: string): CallStream {
  const stream = streams.get(agentId) ?? new CallStream(agentId);
  streams.set(agentId, stream);
  return stream;
}

/** The agent's call. The media nodes are asked only while a call is `expected`. */
export function useCall(agentId: string, expected: boolean): CallView {
  const { listen, now } = expected ? streamOf(agentId) : IDLE;
  return useSyncExternalStore(listen, now);
}

type Verb = 'answer' | 'hold' | 'retrieve' | 'hangUp' | 'swap' | 'join' | 'handOver' | 'resume' | 'leaveMessage';

/** The commands for one call of an agent. */
export function callControl(agentId: string, contactId: string) {
  const request = <T extends object>(fields: T) => ({
    params: { path: { contact_id: contactId } },
    body: { agentId, ...fields },
  });
  return {
    send: (verb: Verb) => body(api.POST(`/v1/contacts/{contact_id}:${verb}`, request({}))),
    mute: (muted: boolean) => body(api.POST('/v1/contacts/{contact_id}:mute', request({ muted }))),
    sendDtmf: (digits: string) => body(api.POST('/v1/contacts/{contact_id}:sendDtmf', request({ digits }))),
    record: (action: RecordingAction) => body(api.POST('/v1/contacts/{contact_id}:record', request({ action }))),
    consult: (to: TransferTarget) => body(api.POST('/v1/contacts/{contact_id}:consult', request(to))),
    callInterpreter: ({ lineId, language }: { lineId: string; language: string }) =>
      body(api.POST('/v1/contacts/{contact_id}:callInterpreter', request({ interpreterLineId: lineId, language }))),
    transfer: (to: TransferTarget) => body(api.POST('/v1/contacts/{contact_id}:transfer', request(to))),
  };
}
