import { useCallback } from 'react';

import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';

/** How long a new caller will probably wait, from milliseconds; “–” where nothing is known. */
export function useExpected(): (ms: string | undefined) => string {
  const t = useText();
  return useCallback(
    (ms) => {
      if (ms === undefined) return '–';
      return Number(ms) < 1000 ? t('live.atOnce') : t('queue.upTo', { time: duration(Number(ms)) });
    },
    [t],
  );
}
