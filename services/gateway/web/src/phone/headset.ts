/** The buttons and lights of a USB headset, by WebHID (HID Usage Tables: Telephony page 0x0B, LED page 0x08). */

const TELEPHONY_PAGE = 0x0b;
const HOOK_SWITCH = 0x0b0020;
const PHONE_MUTE = 0x0b002f;
const LIGHTS = { offHook: 0x080017, ring: 0x080018, mute: 0x080009 };

export type Lights = Record<keyof typeof LIGHTS, boolean>;

/** The parts of WebHID in use; TypeScript's library does not have it. */
interface ReportItem {
  usages?: number[];
  usageMinimum?: number;
  isRange?: boolean;
  isAbsolute?: boolean;
  reportSize: number;
  reportCount: number;
}
interface Report {
  reportId: number;
  items: ReportItem[];
}
export interface HidDevice extends EventTarget {
  productName: string;
  opened: boolean;
  collections: { usagePage: number; inputReports: Report[]; outputReports: Report[] }[];
  open(): Promise<void>;
  sendReport(reportId: number, data: Uint8Array): Promise<void>;
}
interface Hid extends EventTarget {
  getDevices(): Promise<HidDevice[]>;
  requestDevice(options: { filters: { usagePage: number }[] }): Promise<HidDevice[]>;
}

/** Absent outside the Chromium family. */
export const hid = (): Hid | undefined => (navigator as { hid?: Hid }).hid;

/** Asks the person which headset the page may use. Needs a click. */
export async function pairHeadset(): Promise<void> {
  await hid()?.requestDevice({ filters: [{ usagePage: TELEPHONY_PAGE }] });
}

/** A headset that was paired and is plugged in. */
export async function pairedHeadset(): Promise<HidDevice | undefined> {
  const devices = (await hid()?.getDevices()) ?? [];
  return devices.find((device) => device.collections.some((it) => it.usagePage === TELEPHONY_PAGE));
}

/** Where a usage is in a report. Each model has its own layout, which its descriptor tells. */
function locate(report: Report, usage: number): { bit: number; absolute: boolean } | undefined {
  let bit = 0;
  for (const item of report.items) {
    const index = item.isRange ? usage - (item.usageMinimum ?? 0) : (item.usages ?? []).indexOf(usage);
    if (index >= 0 && index < item.reportCount) {
      return { bit: bit + index * item.reportSize, absolute: item.isAbsolute ?? true };
    }
    bit += item.reportSize * item.reportCount;
  }
  return undefined;
}

export class Headset {
  private readonly listening = new AbortController();
  private readonly pressed = new Map<number, boolean>();
  private lights: Lights = { offHook: false, ring: false, mute: false };

  constructor(
    readonly device: HidDevice,
    private readonly buttons: { hook(offHook: boolean): void; mute(): void },
  ) {
    const { signal } = this.listening;
    device.addEventListener('inputreport', (event) => this.read(event as Event & InputReport), { signal });
  }

  private reports(kind: 'inputReports' | 'outputReports'): Report[] {
    return this.device.collections.filter((it) => it.usagePage === TELEPHONY_PAGE).flatMap((it) => it[kind]);
  }

  private read({ reportId, data }: InputReport): void {
    const report = this.reports('inputReports').find((it) => it.reportId === reportId);
    for (const usage of [HOOK_SWITCH, PHONE_MUTE]) {
      const place = report && locate(report, usage);
      if (!place || place.bit >= data.byteLength * 8) continue;
      const on = (data.getUint8(place.bit >> 3) & (1 << (place.bit & 7))) !== 0;
      if (on === (this.pressed.get(usage) ?? false)) continue;
      this.pressed.set(usage, on);
      // An absolute control reports its position. A relative one reports a press and a release, and each press toggles.
      if (usage === HOOK_SWITCH && (place.absolute || on))
        this.buttons.hook(place.absolute ? on : !this.lights.offHook);
      if (usage === PHONE_MUTE && (place.absolute ? on !== this.lights.mute : on)) this.buttons.mute();
    }
  }

  show(lights: Lights): void {
    const names = Object.keys(LIGHTS) as (keyof Lights)[];
    if (names.every((name) => lights[name] === this.lights[name])) return;
    this.lights = lights;
    for (const report of this.reports('outputReports')) {
      const places = names.map((name) => ({ on: lights[name], place: locate(report, LIGHTS[name]) }));
      if (places.every((it) => !it.place)) continue;
      const bitCount = report.items.reduce((sum, it) => sum + it.reportSize * it.reportCount, 0);
      const data = new Uint8Array(Math.ceil(bitCount / 8));
      for (const { on, place } of places) {
        if (on && place) data[place.bit >> 3]! |= 1 << (place.bit & 7);
      }
      // It fails when the headset has just been unplugged.
      this.device.sendReport(report.reportId, data).catch(() => {});
    }
  }

  close(): void {
    this.show({ offHook: false, ring: false, mute: false });
    this.listening.abort();
  }
}

interface InputReport {
  reportId: number;
  data: DataView;
}
