import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { listenTo, takeOver, type HeardBy } from '../../../api/desk/commands';
import { listeningQuery, stopListening } from '../../../api/floor';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Failed } from '../../../parts/Why';
import { usePhone } from '../../../phone';
import { ListeningStatus } from '../ListeningStatus';

/** Listen, whisper, barge and take over. The pressed button shows what the media node does, not what was requested. */
export function Monitor({
  contact,
  agent,
  supervisor,
}: {
  contact: string;
  agent: string;
  supervisor: string;
}): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const { prepareCall } = usePhone();
  const listening = useQuery(listeningQuery(supervisor)).data;
  const here = listening?.contactId === contact ? listening : null;
  const asking = useMutation({
    mutationFn: async (heardBy: HeardBy) => {
      // A supervisor has one phone.
      if (listening && !here) await stopListening(listening.contactId, supervisor);
      await prepareCall();
      await listenTo(contact, supervisor, heardBy);
    },
    onSettled: () => queries.invalidateQueries(listeningQuery(supervisor)),
  });
  if (!supervisor) return <p className="monitor small">{t('monitor.noPhone')}</p>;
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
    <div className="monitor">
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
            act={() => asking.mutateAsync('LISTENING_TO_BOTH')}
          />
        )}
        <Action
          title={t('takeOver.title')}
          effect={t('takeOver.effect')}
          signed={false}
          act={() => prepareCall().then(() => takeOver(contact, supervisor))}
        />
      </div>
      <p className="small quiet">{t('monitor.help', { mode: here?.heardBy ?? '', agent })}</p>
      <Failed of={asking} />
    </div>
  );
}
