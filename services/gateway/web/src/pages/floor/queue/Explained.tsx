import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { explainQuery, type Explanation } from '../../../api/queries';
import { ServerText, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { ContactActions } from './ContactActions';
import { reasonId } from './reason';

/** Why one contact waits, what would release it, and what the supervisor can do about it. */
export function Explained({ contact, queueId }: { contact: string; queueId: string }): ReactNode {
  const name = useNames();
  const t = useText();
  const read = useQuery(explainQuery(contact));
  const it = read.data;
  return (
    <section className="explained" aria-label={t('column.why')}>
      <h3>{it ? t(reasonId(it.reason)) : t('column.why')}</h3>
      <Late of={read} />
      {it && (
        <>
          {it.staffing && <Staff of={it.staffing} queueId={queueId} />}
          <ul className="releases">
            {it.releases.map((release) => (
              <li key={release}>
                <ServerText of={release} />
              </li>
            ))}
          </ul>
          {it.candidates.length > 0 && <p className="small quiet">{t('why.closest')}</p>}
          {it.candidates.length > 0 && (
            <dl className="candidates">
              {it.candidates.map((candidate) => (
                <div key={candidate.agentId}>
                  <dt>{name(candidate.agentId)}</dt>
                  <dd>
                    <ServerText of={candidate.reason} />
                  </dd>
                </div>
              ))}
            </dl>
          )}
          <ContactActions contact={contact} queueId={queueId} priority={it.priority} />
        </>
      )}
    </section>
  );
}

function Staff({ of, queueId }: { of: NonNullable<Explanation['staffing']>; queueId: string }): ReactNode {
  const t = useText();
  return (
    <p>
      {t('why.staff', {
        able: of.ableCount,
        free: of.availableCount,
        busy: of.busyCount,
        away: of.notReadyCount,
        unreachable: of.noDeviceCount,
      })}{' '}
      {of.ableCount > 0 && (
        <Link to="/floor" search={{ able: queueId }}>
          {t('alert.showAgents', { count: of.ableCount })}
        </Link>
      )}
    </p>
  );
}
