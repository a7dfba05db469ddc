import { useMutation } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { desk, useAgent } from '../../api/desk/desk';
import { useNow } from '../../app/now';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { Command } from '../desk/Command';
import { isWaiting, obstacleOf, setCaseRequest, useCaseRequests } from './requests';

interface Props {
  agentId: string;
  threadId: string;
  /** The name of another agent that serves the thread now; empty if none does. */
  colleague: string;
  work: () => Promise<{ contactId: string; waitsUntilMs: string }>;
  refresh: () => Promise<unknown>;
}

/** Asks for a contact of the thread, and says what its offer waits for. The agent's session accepts the offer. */
export function WorkOnCase({ agentId, threadId, colleague, work, refresh }: Props): ReactNode {
  const t = useText();
  const { time } = useFormats();
  const { agent } = useAgent(agentId, useMay('supervise'));
  const requests = useCaseRequests(agentId);
  const asking = useMutation({
    mutationFn: work,
    onSuccess: ({ contactId, waitsUntilMs }) =>
      setCaseRequest(agentId, threadId, { contactId, waitsUntil: Number(waitsUntilMs) || Date.now() }),
    onError: refresh,
  });
  const request = requests.find((it) => it.threadId === threadId);
  const now = useNow(1000);
  const waiting = request && isWaiting(request, now);
  const obstacle = waiting && agent ? obstacleOf(agent) : 'none';
  const status = () => {
    if (request) return waiting ? t('cases.waits', { obstacle, time: time(request.waitsUntil) }) : t('cases.expired');
    return colleague ? t('cases.served', { name: colleague }) : t('cases.workHint');
  };
  return (
    <footer className="case-work">
      <p role="status" className={request ? '' : 'quiet'}>
        {status()}
      </p>
      <Failed of={asking} />
      {obstacle === 'signedOut' && <Link to="/desk">{t('desk.back')}</Link>}
      {obstacle === 'notReady' && <Command title={t('agent.available')} act={() => desk.ready(agentId)} />}
      <button type="button" className="main" onClick={() => asking.isPending || asking.mutate()}>
        {t('cases.work')}
      </button>
    </footer>
  );
}
