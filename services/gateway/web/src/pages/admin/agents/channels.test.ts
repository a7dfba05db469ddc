import { expect, test } from 'vitest';

import { channelsPatch, channelsText, freeExtensions } from './channels';

const [voice, chat] = [{ channel: 'voice' }, { channel: 'chat', capacity: 3 }];
const added = (value) => ({ value });
const applied = (value) => ({ value, saved: value });

test.each([
  [
    'chat joins the implicit voice',
    applied({ sip_user: '7' }),
    { chat: 3 },
    { channels: [voice, chat], sip_user: '7' },
  ],
  [
    'voice brings an extension',
    applied({ channels: [chat] }),
    { voice: 1 },
    { channels: [voice, chat], sip_user: '1001' },
  ],
  [
    'a new agent without voice has no SIP account',
    added({ sip_user: '7' }),
    { voice: 0, chat: 3 },
    { channels: [chat], sip_user: undefined, sip_password: undefined },
  ],
  [
    'a removed channel no longer interrupts',
    applied({ sip_user: '7', channels: [voice, { ...chat, interrupted_by: ['voice'] }] }),
    { voice: 0 },
    { channels: [chat] },
  ],
  ['the last channel stays', applied({ channels: [chat] }), { chat: 0 }, undefined],
])('%s', (_, agent, capacities, patch) => {
  expect(channelsPatch(agent, capacities, freeExtensions([]))).toStrictEqual(patch);
});

test('no extension is given twice', () => {
  const next = freeExtensions([added({ sip_user: '1001' }), { value: {}, saved: { sip_user: '1003' } }]);
  expect([next(), next()]).toEqual(['1002', '1004']);
});

test('channels are written as the import reads them', () => {
  expect([channelsText({}), channelsText({ channels: [voice, chat] })]).toEqual(['voice', 'voice, chat 3']);
});
