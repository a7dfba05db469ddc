import type { ReactNode } from 'react';

const PATHS = {
  voice:
    'M3 2h2.6l1.2 3.2-1.6 1.2a8.5 8.5 0 0 0 4.4 4.4l1.2-1.6L14 10.4V13a1 1 0 0 1-1 1A11 11 0 0 1 2 3a1 1 0 0 1 1-1z',
  chat: 'M2 3h12v8H7l-3 3v-3H2z',
  email: 'M2 3.5h12v9H2zM2 4l6 5 6-5',
  task: 'M2 5h12v8H2zM6 5V3h4v2',
  clock: 'M2 8a6 6 0 1 0 12 0A6 6 0 0 0 2 8M8 4.5V8l2.5 1.5',
  mute: 'M6 3.5a2 2 0 0 1 4 0v4a2 2 0 0 1-4 0zM3.5 7.5a4.5 4.5 0 0 0 9 0M8 12v2.5',
  hold: 'M5.5 3v10M10.5 3v10',
  keypad: 'M3.5 3h.5M7.75 3h.5M12 3h.5M3.5 7.5h.5M7.75 7.5h.5M12 7.5h.5M3.5 12h.5M7.75 12h.5M12 12h.5',
  transfer: 'M2 12.5V10a4 4 0 0 1 4-4h8M10.5 2.5 14 6l-3.5 3.5',
  conference: 'M3.5 5a2.25 2.25 0 1 0 4.5 0 2.25 2.25 0 0 0-4.5 0M1.5 13.5a4.25 4.25 0 0 1 8.5 0M13 5v4M11 7h4',
  pause: 'M2 8a6 6 0 1 0 12 0A6 6 0 0 0 2 8M6.5 6v4M9.5 6v4',
  record: 'M2 8a6 6 0 1 0 12 0A6 6 0 0 0 2 8M6.5 8a1.5 1.5 0 1 0 3 0 1.5 1.5 0 0 0-3 0',
  hangUp: 'M1 9c4-4 10-4 14 0l-1.5 2.2-3-1.2V8.3a9 9 0 0 0-5 0V10l-3 1.2z',
  queue: 'M2.5 4h11M2.5 8h11M2.5 12h7',
  attach: 'M12.5 7.5l-4.6 4.6a3 3 0 0 1-4.2-4.2l5-5a2 2 0 0 1 2.8 2.8l-4.8 4.8a1 1 0 0 1-1.4-1.4L9.5 5',
  lock: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
  bullets: 'M2.5 4h.5M2.5 8h.5M2.5 12h.5M6 4h8M6 8h8M6 12h8',
  numbers: 'M2 3l1-.5v4M1.8 9.5H4v2H2v2h2.2M7 4h7M7 8h7M7 12h7',
  close: 'M4 4l8 8M12 4l-8 8',
};
export type IconName = keyof typeof PATHS;

/** The icon of a channel, by its name in reports (`chat`) or in agent-state (`CHANNEL_CHAT`). */
export const channelIcon = (channel: string): IconName =>
  (['chat', 'email', 'task'] as const).find((it) => channel.toLowerCase().endsWith(it)) ?? 'voice';

export function Icon({ of }: { of: IconName }): ReactNode {
  return (
    <svg className="desk-icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[of]} />
    </svg>
  );
}
