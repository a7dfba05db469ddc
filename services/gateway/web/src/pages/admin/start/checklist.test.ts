import { expect, test, vi } from 'vitest';

import type { Fields, Item, Kind } from '../changes/edits';
import { checklist, inventoryOf, type ChecklistFacts, type StepName, type StepState } from './checklist';

vi.mock('../../../api/client', () => ({}));
vi.mock('../../../session/key', () => ({}));

const CLIENT = 'cmp_a';
const item = (kind: Kind, value: Fields = {}, companyId = CLIENT): Item => ({ kind, key: CLIENT, companyId, value });
const [agent, queue, chat] = [item('agent'), item('queue'), item('inbox', { web_chat: {} })];
const person = (agentId: string, lastSignedInAtMs: string) => ({ people: [{ agentId, lastSignedInAtMs }] });
const backup = (backupConfigured: boolean, backedUpAtMs: string) => ({ backup: { backupConfigured, backedUpAtMs } });

test.each<[StepName, StepState, string, Item[], Partial<ChecklistFacts>?]>([
  ['client', 'open', 'in an empty cluster', []],
  ['client', 'pending', 'before Apply', [{ ...item('company'), change: 'added' }]],
  ['client', 'done', 'after Apply', [item('company')]],
  ['agents', 'unknown', 'while people are loading', [agent]],
  ['agents', 'configured', 'before a sign-in', [agent], person('agt_a', '0')],
  ['agents', 'configured', 'when only an administrator has signed in', [agent], person('', '1')],
  ['agents', 'done', 'after a sign-in', [agent], person('agt_a', '1')],
  ['agents', 'done', 'after an answered call', [agent], { people: [], callAnswered: true }],
  ['queue', 'open', 'when no agent has its skill', [agent, item('queue', { required_skills: ['skl_a'] })]],
  ['queue', 'open', 'with another client’s queue', [agent, item('queue', {}, 'cmp_b')]],
  ['queue', 'pending', 'while its agent is', [queue, { ...agent, change: 'added' }]],
  ['queue', 'done', 'when an agent serves it', [queue, agent]],
  ['line', 'open', 'with a flow alone', [item('flow')]],
  ['line', 'done', 'with a button', [item('flow', { call_button: {} })]],
  ['line', 'done', 'with a number', [item('number')]],
  ['chat', 'open', 'with a mailbox', [item('inbox', { email: {} })], { chatArrived: true }],
  ['chat', 'configured', 'before the first chat', [chat], { chatArrived: false }],
  ['chat', 'done', 'after it', [chat], { chatArrived: true }],
  ['contract', 'done', 'with a contract', [item('contract')]],
  ['backup', 'unknown', 'without an answer', []],
  ['backup', 'open', 'without a place', [], backup(false, '0')],
  ['backup', 'configured', 'before the first run', [], backup(true, '0')],
  ['backup', 'done', 'after it', [], backup(true, '1')],
])('the step “%s” is %s %s', (step, state, _, items, facts = {}) => {
  const saved = items.filter((it) => it.change !== 'added');
  const [applied, drafted] = [inventoryOf(saved, CLIENT), inventoryOf(items, CLIENT)];
  expect(checklist({ applied, drafted, ...facts })[step]).toBe(state);
});
