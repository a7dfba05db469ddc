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

/** A call from a call button has no numbers. Any other inbound call finds its company by the dialled number. */
export const isWebCall = (of: Contact): boolean =>
  of.channel === 'voice' && of.origin === 'inbound' && of.companyId !== '' && !of.caller && !of.dialled;

export function useCaller(write: (number: string) => string): (of: Contact) => string {
  const t = useText();
  return useCallback(
    (of) => write(of.caller) || t(isWebCall(of) ? 'caller.web' : WRITTEN[of.about?.channel ?? 'CHANNEL_UNSPECIFIED']),
    [t, write],
  );
}
