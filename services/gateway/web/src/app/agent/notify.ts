/** A sound and a desktop notification, once in a browser however many tabs ask for it. */

import { preferences } from '../../phone/preferences';
import { Sound } from '../../phone/sound';
import { claim, isKnown, onSeen } from './noticeTags';

export interface Notice {
  /** Identifies the event. A tag is announced once, also across tabs and reloads. */
  tag: string;
  /** A locked screen may show the title and the body: neither may have a customer's name, number or text. */
  title: string;
  body: string;
  onClick: () => void;
}

export type Volume = 'normal' | 'soft' | 'off';

/** A tab that shows the event marks it as seen within this time. A visible tab then goes before a hidden one. */
const DELAY_MS = { visible: 250, hidden: 500 };
/** A tab that the browser keeps silent gives the others this long. Timers in the background are up to 1 s late. */
const BLOCKED_MS = 1500;

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** The agent's session replaces `volume`, because it knows of the call. */
export const noticeSound = { volume: (): Promise<Volume> => Promise.resolve('normal') };
let playing = false;

export const notificationPermission = (): NotificationPermission | 'unsupported' =>
  window.isSecureContext && 'Notification' in window ? Notification.permission : 'unsupported';

/** Plays the sound and shows the notification. Returns the function that closes it. */
export function notify(notice: Notice): () => void {
  const open = new AbortController();
  const [{ signal }, close] = [open, () => open.abort()];
  if (isKnown(notice.tag)) return close;
  // The next page could neither close the notification nor hear its click.
  window.addEventListener('pagehide', close, { signal });
  onSeen(notice.tag, close, signal);
  // Mobile browsers refuse a page's notifications, and an audio device may fail. The page still shows the event.
  announce(notice, open).catch(() => {});
  return close;
}

async function announce({ tag, title, body, onClick }: Notice, open: AbortController): Promise<void> {
  await sleep(DELAY_MS[document.visibilityState]);
  if (open.signal.aborted) return;
  const { alertSound = true, notifications = true } = preferences();
  const volume = alertSound ? await noticeSound.volume() : 'off';
  const sound = volume === 'off' ? undefined : new Sound();
  let played: Promise<void> | undefined;
  try {
    const audible = sound && (await Promise.race([sound.resume().then(() => true), sleep(BLOCKED_MS)]));
    if (open.signal.aborted || !(await claim(tag)) || open.signal.aborted) return;
    if (audible && !playing) {
      playing = true;
      played = sound.alert(volume === 'soft').finally(() => (playing = false));
    }
    if (!notifications || notificationPermission() !== 'granted') return;
    // A page that has had no click may not play, so the system's sound stands in.
    const silent = Boolean(audible) || volume !== 'normal';
    const shown = new Notification(title, { tag, body, silent, requireInteraction: true });
    open.signal.addEventListener('abort', () => shown.close());
    shown.addEventListener('click', () => {
      window.focus();
      open.abort();
      onClick();
    });
  } finally {
    await Promise.resolve(played).finally(() => sound?.close());
  }
}
