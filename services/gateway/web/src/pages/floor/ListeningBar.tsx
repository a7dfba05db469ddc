import '../staff/staff.css';

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Listening } from '../../api/floor';
import { useNames } from '../../api/names';
import { useClientFilter } from '../../app/client';
import { useText } from '../../i18n/text';
import { AnswerOrMute } from '../../phone/HeaderPhone';
import { ListeningStatus } from './ListeningStatus';

/** Keeps the call that a supervisor listens to in the header of every page. */
export function ListeningBar({ call, supervisor }: { call: Listening; supervisor: string }): ReactNode {
  const t = useText();
  const name = useNames()(call.otherAgentId);
  return (
    <section className="call-bar" aria-label={t('monitor.listen')}>
      <ListeningStatus call={call} supervisor={supervisor} detail={name}>
        <AnswerOrMute />
      </ListeningStatus>
      <Link
        to="/floor"
        search={{ agent: call.otherAgentId, client: useClientFilter() }}
        className="bar-link"
        aria-label={name}
      />
    </section>
  );
}
