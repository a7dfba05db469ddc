import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { signOut } from '../../api/session';
import { useText } from '../../i18n/text';
import { Failed, Refusal } from '../../parts/Why';
import { takeSeat, useSeatedAgents } from '../agent/seat';
import { useSession } from '../session';

/** Asks first while a shift is open: an agent may go home, or go on at another computer. */
export function SignOut(): ReactNode {
  const t = useText();
  const seated = useSeatedAgents(useSession());
  const [asking, setAsking] = useState(false);
  const leaving = useMutation({
    mutationFn: async (shift: 'ask' | 'end' | 'keep') => {
      if (seated.length > 0 && shift !== 'keep') {
        const { agentsOnShift, endShift, inCall } = await import('../agent/shift');
        const agents = await agentsOnShift(seated);
        if (agents.length > 0 && shift === 'ask') return setAsking(true);
        if (agents.some(inCall)) throw new Refusal(t('signOut.inCall'));
        await Promise.all(agents.map(endShift));
        // A campaign's stand-by ends only when no ringing call depends on it, and until then needs this tab's phone.
        if ((await agentsOnShift(seated)).some((it) => it.slots.some((slot) => slot.campaignId)))
          throw new Refusal(t('signOut.standBy'));
      }
      await signOut();
      return takeSeat('');
    },
    // A shared computer must be safe to leave while agent-state is away.
    onError: () => setAsking(seated.length > 0),
  });
  return (
    <>
      {asking && <p role="status">{t('signOut.question')}</p>}
      {/* The second click of a double click is no answer. */}
      <button
        type="button"
        disabled={leaving.isPending}
        onClick={({ detail }) => detail < 2 && leaving.mutate(asking ? 'end' : 'ask')}
      >
        {t(asking ? 'signOut.end' : 'shell.leave')}
      </button>
      {asking && (
        <button
          type="button"
          disabled={leaving.isPending}
          onClick={({ detail }) => detail < 2 && leaving.mutate('keep')}
        >
          {t('signOut.keep')}
        </button>
      )}
      <Failed of={leaving} />
    </>
  );
}
