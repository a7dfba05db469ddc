import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';

import { listenTo, takeOver, type HeardBy } from '../../../api/desk/commands';
import { listeningQuery, stopListening } from '../../../api/floor';
import { Problem } from '../../../api/problem';
import { may, useSession } from '../../../app/session';
import type { MessageId } from '../../../i18n/languages';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Failed, Refusal } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { ListeningStatus } from '../ListeningStatus';
import { useSupervisorPhone } from './useSupervisorPhone';

/** The usual messages of these reasons speak of the agent. Here they are about the supervisor or the call. */
const REFUSALS: Record<string, MessageId> = {
  CONTACT_GONE: 'monitor.ended',
  NO_CONVERSATION: 'monitor.noConversation',
  NOT_REACHABLE: 'monitor.ownPhoneMissing',
  NOT_READY: 'monitor.notReady',
  NOT_CERTIFIED: 'monitor.notCertified',
  TOO_MANY_LISTENERS: 'monitor.full',
  NO_PORTS: 'monitor.full',
};

/** Listen, whisper, barge and take over. The pressed button shows what the media node does, not what was requested. */
export function Monitor({
  contact,
  agent,
  supervisor,
}: {
  /** Empty while the agent has no call. */
  contact: string;
  agent: string;
  supervisor: string;
}): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const { prepareCall, switchOn, status } = usePhone();
  const withPhone = useSupervisorPhone(supervisor, contact);
  const listening = useQuery(listeningQuery(supervisor)).data;
  const here = listening?.contactId === contact ? listening : null;
  const explain = (error: unknown) => {
    const id = error instanceof Problem && REFUSALS[error.reason];
    throw id ? new Refusal(t(id)) : error;
  };
  // Of several clicks while the phone starts, the last one decides who hears the supervisor.
  const wanted = useRef<HeardBy>('LISTENING_SILENT');
  const asking = useMutation({
    mutationFn: async (heardBy: HeardBy) => {
      wanted.current = heardBy;
      // A supervisor has one phone.
      if (listening && !here) await stopListening(listening.contactId, supervisor);
      await withPhone(() => listenTo(contact, supervisor, wanted.current)).catch(explain);
    },
    onSettled: () => queries.invalidateQueries(listeningQuery(supervisor)),
  });
  const { reset } = asking;
  useEffect(() => {
    if (contact) reset();
  }, [contact, reset]);
  if (!contact) return asking.isError && <Failed of={{ error: new Refusal(t('monitor.ended')) }} />;
  if (!supervisor) return <WithoutAgent />;
  const mode = (heardBy: HeardBy, key: string, title: string) => (
    <button
      type="button"
      data-key={key}
      aria-pressed={here?.heardBy === heardBy}
      onClick={() => asking.mutate(heardBy)}
    >
      {title}
    </button>
  );
  return (
    <div key={contact} className="monitor">
      {here && <ListeningStatus call={here} supervisor={supervisor} />}
      <div className="modes">
        {mode('LISTENING_SILENT', 'L', t('monitor.listen'))}
        {mode('LISTENING_TO_AGENT', 'W', t('monitor.whisper'))}
        {here?.heardBy === 'LISTENING_TO_BOTH' ? (
          mode('LISTENING_TO_BOTH', 'B', t('monitor.barge'))
        ) : (
          <Action
            title={t('monitor.barge')}
            shortcut="B"
            effect={t('monitor.bargeEffect', { agent })}
            signed={false}
            // The dialog closes at once: its Cancel could not stop a request that waits for the phone.
            act={async () => asking.mutate('LISTENING_TO_BOTH')}
          />
        )}
        <Action
          title={t('takeOver.title')}
          effect={t('takeOver.effect')}
          signed={false}
          act={() =>
            prepareCall()
              .then(() => takeOver(contact, supervisor))
              .catch(explain)
          }
        />
      </div>
      <Failed of={asking} />
      {status === 'elsewhere' && (here || asking.isError) && (
        <p className="small">
          {here && t('monitor.phoneElsewhere')}{' '}
          <button type="button" className="link" onClick={() => switchOn(supervisor, true)}>
            {t('phone.start.elsewhere')}
          </button>
        </p>
      )}
      <p className="small quiet" aria-live="polite">
        {asking.isPending && status === 'connecting'
          ? t('monitor.starting')
          : t('monitor.help', { mode: here?.heardBy ?? '', agent })}
      </p>
    </div>
  );
}

/** A phone belongs to an agent, and this login has none. */
function WithoutAgent(): ReactNode {
  const t = useText();
  const who = useSession();
  if (!who.expiresAtMs) return <p className="monitor small">{t('monitor.needsLogin')}</p>;
  if (!may(who, 'access')) return <p className="monitor small">{t('monitor.noPhone')}</p>;
  return (
    <div className="monitor small">
      <p>{t('monitor.needsAgent')}</p>
      <Link to="/setup/agents">{t('monitor.addAgent')}</Link>
      <Link to="/setup/access">{t('monitor.linkAgent')}</Link>
    </div>
  );
}
