import { expect, test } from 'vitest';

import { Headset, type HidDevice } from './headset';

const bit = (usage: number, isAbsolute = true) => ({ usages: [usage], isAbsolute, reportSize: 1, reportCount: 1 });
const padding = (reportSize: number) => ({ reportSize, reportCount: 1 });

/** A headset with its hook switch in bit 1 and its mute button in bit 9 of report 2. */
function plugIn(hookIsAbsolute: boolean) {
  const [pressed, sent]: [string[], number[][]] = [[], []];
  const inputs = [padding(1), bit(0x0b0020, hookIsAbsolute), padding(7), bit(0x0b002f, false), padding(6)];
  const lights = [bit(0x080009), { isRange: true, usageMinimum: 0x080017, reportSize: 1, reportCount: 2 }, padding(5)];
  const device: HidDevice = Object.assign(new EventTarget(), {
    productName: 'Fake',
    opened: true,
    collections: [
      {
        usagePage: 0x0b,
        inputReports: [{ reportId: 2, items: inputs }],
        outputReports: [{ reportId: 3, items: lights }],
      },
    ],
    open: async () => {},
    sendReport: async (reportId: number, data: Uint8Array) => void sent.push([reportId, ...data]),
  });
  const headset = new Headset(device, {
    hook: (offHook) => pressed.push(offHook ? 'off hook' : 'on hook'),
    mute: () => pressed.push('mute'),
  });
  const report = (reportId: number, ...bytes: number[]) =>
    device.dispatchEvent(
      Object.assign(new Event('inputreport'), { reportId, data: new DataView(Uint8Array.from(bytes).buffer) }),
    );
  return { headset, report, pressed, sent };
}

test('the buttons are found by the descriptor, and each press counts once', () => {
  const { report, pressed } = plugIn(true);
  report(2, 0b10, 0);
  report(2, 0b10, 0b10);
  report(2, 0b10, 0);
  report(7, 0, 0b10);
  report(2, 0);
  expect(pressed).toEqual(['off hook', 'mute', 'on hook']);
});

test('a hook button without a position toggles', () => {
  const { headset, report, pressed } = plugIn(false);
  report(2, 0b10, 0);
  report(2, 0, 0);
  headset.show({ offHook: true, ring: false, mute: false });
  report(2, 0b10, 0);
  expect(pressed).toEqual(['off hook', 'on hook']);
});

test('the lights follow the call, and go out with the phone', () => {
  const { headset, sent } = plugIn(true);
  headset.show({ offHook: false, ring: true, mute: false });
  headset.show({ offHook: false, ring: true, mute: false });
  headset.show({ offHook: true, ring: false, mute: true });
  headset.close();
  expect(sent).toEqual([
    [3, 0b100],
    [3, 0b011],
    [3, 0],
  ]);
});
