import type { ReactNode } from 'react';

import { useNow } from '../app/now';
import { duration } from '../format/duration';
import { useText } from '../i18n/text';

/** How long a new caller will probably wait; “–” without an estimate. It grows with the longest wait until the next one comes. */
export function ExpectedWait({ ms, longestSince }: { ms: string | undefined; longestSince: string }): ReactNode {
  const t = useText();
  const now = useNow(1000);
  if (ms === undefined) return '–';
  const wait = Math.max(Number(ms), Number(longestSince) > 0 ? now - Number(longestSince) : 0);
  return wait < 1000 ? t('live.atOnce') : t('queue.upTo', { time: duration(wait) });
}
