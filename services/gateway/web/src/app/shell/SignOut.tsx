import { useMutation } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { signOut } from '../../api/session';
import { useText } from '../../i18n/text';
import { Failed, Refusal } from '../../parts/Why';
import { usePhone } from '../../phone/store';
import { takeSeat, useSeatedAgents } from '../agent/seat';
import { useSession } from '../session';

const shifts = () => import('../agent/shift');

/** Asks first while a shift is open: an agent may go home, or go on at another computer. */
export function SignOut(): ReactNode {
  const t = useText();
  const seated = useSeatedAgents(useSession());
  const [navigate, { call }] = [useNavigate(), usePhone()];
  const [standingBy, setStandingBy] = useState(false);
  const [asking, setAsking] = useState(false);
  const leaving = useMutation({
    mutationFn: async (shift: 'ask' | 'end' | 'keep') => {
      // Signing out switches this tab's phone off.
      if (shift === 'keep' && call && !(await (await shifts()).closeIdleLine(call, seated))) {
        throw new Refusal(t('signOut.inCall'));
      }
      if (seated.length > 0 && shift !== 'keep') {
        const { afterStandBy, agentsOnShift, endShift, inCall } = await shifts();
        const agents = await agentsOnShift(seated);
        if (agents.length > 0 && shift === 'ask') return setAsking(true);
        if (agents.some(inCall)) throw new Refusal(t('signOut.inCall'));
        await Promise.all(agents.map(endShift));
        const left = await afterStandBy(seated, () => setStandingBy(true));
        if (left.some(inCall)) throw new Refusal(t('signOut.inCall'));
      }
      // The next person may have no right to this page.
      await signOut(() => navigate({ to: '/', search: { client: undefined, zone: undefined } }));
      return takeSeat('');
    },
    // A shared computer must be safe to leave while agent-state is away.
    onError: () => setAsking(seated.length > 0),
    onSettled: () => setStandingBy(false),
  });
  return (
    <>
      {asking && <p role="status">{t(standingBy ? 'signOut.standBy' : 'signOut.question')}</p>}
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
