/** The choices for the phone and for notifications that this browser remembers. */

export type DeviceRole = 'microphone' | 'speaker' | 'ringer';

/** A browser may give a device a new id, so the label finds it too. */
export interface ChosenDevice {
  id: string;
  label: string;
}

export type Preferences = Partial<Record<DeviceRole, ChosenDevice | undefined>> & {
  autoAnswer?: boolean;
  /** The sound and the desktop notification for new work. Both are on by default. */
  alertSound?: boolean;
  notifications?: boolean;
};

const PREFERENCES = 'trunkline-phone-preferences';
const INSTANCE = 'trunkline-phone-instance';

export function preferences(): Preferences {
  try {
    return (JSON.parse(localStorage.getItem(PREFERENCES) ?? '{}') as Preferences | null) ?? {};
  } catch {
    // Damaged, or closed to a frame on another site.
    return {};
  }
}

export function prefer(change: Preferences): void {
  localStorage.setItem(PREFERENCES, JSON.stringify({ ...preferences(), ...change }));
}

/** The chosen device among those that are plugged in. */
export function chosenDevice(role: DeviceRole, devices: MediaDeviceInfo[]): MediaDeviceInfo | undefined {
  const chosen = preferences()[role];
  const ofKind = devices.filter((it) => it.kind === (role === 'microphone' ? 'audioinput' : 'audiooutput'));
  return chosen && (ofKind.find((it) => it.deviceId === chosen.id) ?? ofKind.find((it) => it.label === chosen.label));
}

/** Identifies this browser to the media node, across tabs and reloads. */
export function instanceId(): string {
  const id = localStorage.getItem(INSTANCE) ?? crypto.randomUUID();
  localStorage.setItem(INSTANCE, id);
  return id;
}
