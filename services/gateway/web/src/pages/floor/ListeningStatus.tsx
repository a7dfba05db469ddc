import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { listeningQuery, stopListening, type Listening } from '../../api/floor';
import { useText } from '../../i18n/text';
import { Since } from '../../parts/Since';
import { Failed } from '../../parts/Why';

interface Props {
  call: Listening;
  supervisor: string;
  /** A second line of text. */
  detail?: string;
  /** Further buttons. */
  children?: ReactNode;
}

/** The mode, its duration, and the button that ends it. */
export function ListeningStatus({ call, supervisor, detail, children }: Props): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const stopping = useMutation({
    mutationFn: () => stopListening(call.contactId, supervisor),
    onSettled: () => queries.invalidateQueries(listeningQuery(supervisor)),
  });
  const ringing = call.phase === 'CALL_PHASE_RINGING';
  return (
    <div className="acts listening">
      <div className="bar-text">
        <div className="cut">
          <b role="status">{t('monitor.status', { mode: ringing ? 'ringing' : call.heardBy })}</b>{' '}
          {!ringing && <Since at={call.sinceMs} />}
        </div>
        {detail && <p className="cut">{detail}</p>}
      </div>
      {children}
      <button type="button" className="small" data-key="S" onClick={() => stopping.mutate()}>
        {t('monitor.stop')}
      </button>
      <Failed of={stopping} />
    </div>
  );
}
