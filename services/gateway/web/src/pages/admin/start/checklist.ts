/** Which steps of the first set-up are done. */

import type { Person } from '../../../api/admin/access';
import type { Item, Kind } from '../changes/edits';
import { serves } from '../fields/Skills';

export const STEPS = ['client', 'agents', 'queue', 'line', 'chat', 'contract', 'backup'] as const;
export type StepName = (typeof STEPS)[number];

/** `pending`: the change set configures it. `configured`: applied, but not yet used. `unknown`: the server has not said. */
export type StepState = 'open' | 'pending' | 'configured' | 'unknown' | 'done';

/** The definitions that the steps of one client are about. */
export function inventoryOf(definitions: Item[], clientId: string) {
  const all = (kind: Kind) => definitions.filter((it) => it.kind === kind && it.change !== 'removed');
  const own = (kind: Kind) => all(kind).filter((it) => it.companyId === clientId);
  const agents = all('agent');
  const queues = own('queue').filter((it) => (it.value.channel ?? 'voice') === 'voice');
  return {
    client: all('company').find((it) => it.key === clientId),
    agents,
    queues,
    servedQueue: queues.find((it) => agents.some(serves(it))),
    buttons: own('flow').filter((it) => it.value.call_button),
    numbers: own('number'),
    chat: own('inbox').find((it) => it.value.web_chat),
    contract: own('contract')[0],
  };
}

export type Inventory = ReturnType<typeof inventoryOf>;

/** A fact is `undefined` until the server has told it. */
export interface ChecklistFacts {
  applied: Inventory;
  /** The same with the pending changes. */
  drafted: Inventory;
  people?: Pick<Person, 'agentId' | 'lastSignedInAtMs'>[];
  callAnswered?: boolean;
  chatArrived?: boolean;
  backup?: { backupConfigured: boolean; backedUpAtMs: string };
}

const onceUsed = (used: boolean | undefined): StepState =>
  used === undefined ? 'unknown' : used ? 'done' : 'configured';

export function checklist(facts: ChecklistFacts): Record<StepName, StepState> {
  const { applied, drafted, people, callAnswered, chatArrived, backup } = facts;
  const state = (has: (of: Inventory) => unknown, ifApplied: StepState = 'done') =>
    has(applied) ? ifApplied : has(drafted) ? 'pending' : 'open';
  // An agent with a SIP phone may work without ever opening the portal.
  const agentSeen = callAnswered || people?.some((it) => it.agentId && Number(it.lastSignedInAtMs) > 0);
  const backedUp = backup && Number(backup.backedUpAtMs) > 0;
  return {
    client: state((it) => it.client),
    agents: state((it) => it.agents.length, onceUsed(agentSeen)),
    queue: state((it) => it.servedQueue),
    line: state((it) => it.buttons.length + it.numbers.length),
    chat: state((it) => it.chat, onceUsed(chatArrived)),
    contract: state((it) => it.contract),
    backup: backup?.backupConfigured === false ? 'open' : onceUsed(backedUp),
  };
}
