import { Link } from '@tanstack/react-router';
import type { ReactNode, Ref } from 'react';

import type { Assessment, Evaluation } from '../../api/quality/evaluations';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Transcript } from '../../report/threads/Transcript';
import { Player, type Seeker } from './player/Player';

interface Props {
  of: Pick<Evaluation, 'companyId' | 'contactId' | 'agentId' | 'threadId' | 'recordingCount'>;
  assessment: Assessment;
  edit?: ((change: Partial<Assessment>) => void) | undefined;
  player: Ref<Seeker>;
  /** The number of the message to mark and scroll to. */
  found?: string | undefined;
}

/** What is scored: a call's recordings, or a thread. */
export function Conversation({ of, assessment: { marks }, edit, player, found }: Props): ReactNode {
  const t = useText();
  const { companyId: company, contactId: contact } = of;
  const audible = useMay('listen') && of.recordingCount > 0;
  const addMark = (recording: number, ms: number) =>
    edit?.({ marks: [...marks, { recording, offsetMs: String(ms), key: '', comment: '' }] });
  return (
    <div className="conversation">
      {of.threadId && <Transcript company={company} contact={contact} found={found} />}
      {audible && (
        <Player
          ref={player}
          company={company}
          contact={contact}
          agentId={of.agentId}
          recordingCount={of.recordingCount}
          marks={marks}
          addMark={edit && addMark}
        />
      )}
      {!of.threadId && of.recordingCount === 0 && <p className="quiet">{t('scoring.noRecording')}</p>}
      <p className="small">
        <Link to="/$company/calls/$contact" params={{ company, contact }}>
          {t('scoring.openContact')}
        </Link>
      </p>
    </div>
  );
}
