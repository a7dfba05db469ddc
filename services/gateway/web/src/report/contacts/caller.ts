/** Where a contact comes from: a telephone number, or its channel when it is written. */

import { useCallback } from 'react';

import type { Contact } from '../../api/queries';
import { useText } from '../../i18n/text';

const WRITTEN = {
  CHANNEL_UNSPECIFIED: 'call.unknown',
  CHANNEL_CHAT: 'caller.chat',
  CHANNEL_EMAIL: 'caller.email',
  CHANNEL_TASK: 'caller.task',
} as const;

export function useCaller(write: (number: string) => string): (of: Contact) => string {
  const t = useText();
  return useCallback((of) => write(of.caller) || t(WRITTEN[of.about?.channel ?? 'CHANNEL_UNSPECIFIED']), [t, write]);
}
