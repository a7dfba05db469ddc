import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { contactQuery } from '../../../api/queries';
import { newestQuery } from '../../../api/reports/reporting';
import { duration } from '../../../format/duration';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { isWebCall } from '../../../report/contacts/caller';
import { useSetup } from '../changes/context';
import { callStages } from './callStages';

const POLL_MS = 1000;
const CANDIDATE_COUNT_MAX = 100;
/** How far this page's clock may be ahead of the media node's. */
const SKEW_MS = 250;

/** The stages that a test call has reached. A button does not name its contact, so this is the first web call since dialling. */
export function CallProgress({ company, dialledAtMs }: { company: string; dialledAtMs: number }): ReactNode {
  const t = useText();
  const { time } = useFormats();
  const { name } = useSetup();
  const found = useQuery({
    ...newestQuery(company, CANDIDATE_COUNT_MAX, 0, { channel: 'voice', fromMs: String(dialledAtMs - SKEW_MS) }),
    enabled: ({ state }) => !state.data?.contacts.some(isWebCall),
    refetchInterval: POLL_MS,
  });
  const contact = found.data?.contacts.findLast(isWebCall);
  const story = useQuery({
    ...contactQuery(company, contact?.contactId ?? ''),
    enabled: contact !== undefined,
    refetchInterval: ({ state: { data } }) => {
      const { ended, stoppedAt, twoWayAudio } = callStages(data?.facts ?? [], data?.legs ?? []);
      return ended && (stoppedAt || twoWayAudio) ? false : POLL_MS;
    },
  });
  if (!contact) return <Late of={found} />;
  const { reached, ended, stoppedAt, twoWayAudio } = callStages(story.data?.facts ?? [], story.data?.legs ?? []);
  return (
    <section className="block" aria-live="polite">
      <div className="spread">
        <h3>{t(stoppedAt ? 'testCall.failed' : ended ? 'testCall.worked' : 'testCall.running')}</h3>
        <span className="small quiet">{time(contact.arrivedAtMs)}</span>
      </div>
      <ul>
        {reached.map(({ stage, fact }) => (
          <li key={stage} className="spread">
            <span className="finding good">
              {t(`testCall.${stage}`, { queue: name(fact.queueId), agent: name(fact.agentId) })}
            </span>
            <span>{duration(Math.max(0, Number(fact.occurredAtMs) - Number(contact.arrivedAtMs)))}</span>
          </li>
        ))}
        {twoWayAudio && (
          <li>
            <p className="finding good">{t('testCall.audio')}</p>
          </li>
        )}
        {stoppedAt && (
          <li>
            <p className="finding bad">{t(`testCall.not.${stoppedAt}`)}</p>
          </li>
        )}
      </ul>
      <Late of={story} />
      {/* Leaving the page would end the call. */}
      {ended && (
        <Link to="/$company/calls/$contact" params={{ company, contact: contact.contactId }}>
          {t('testCall.open')}
        </Link>
      )}
    </section>
  );
}
