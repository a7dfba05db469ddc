import { expect, test } from 'vitest';

import { callStatus } from './callStatus';

const talking = { phase: 'CALL_PHASE_TALKING', role: 'CALL_ROLE_AGENT' };
const heldByPhone = { ...talking, held: true, heldByPhone: true };

test.each([
  [undefined, { call: talking, browserPhone: {} }],
  ['desk.reconnecting', { call: talking, browserPhone: { reconnecting: true } }],
  ['control.reconnecting', { call: heldByPhone, browserPhone: { reconnecting: true } }],
  ['control.phoneStopped', { call: heldByPhone, phoneStopped: true }],
  ['control.held', { call: heldByPhone }],
  ['control.dialling', { call: { phase: 'CALL_PHASE_DIALING' } }],
  [
    'transfer.consultation',
    { call: { ...talking, held: true, consultation: { phase: 'CONSULTATION_PHASE_TALKING' } } },
  ],
  ['transfer.conference', { call: { ...talking, consultation: { phase: 'CONSULTATION_PHASE_CONFERENCE' } } }],
])('the status is %s', (id, line) => {
  expect(callStatus(line)).toBe(id);
});
